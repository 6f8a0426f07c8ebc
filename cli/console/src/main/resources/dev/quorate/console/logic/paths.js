// Takes znode paths apart.

/** @param {string} path */
export const parentOf = (path) => path.slice(0, Math.max(1, path.lastIndexOf('/')));

/** @param {string} path */
export const nameOf = (path) => path.slice(path.lastIndexOf('/') + 1) || '/';

/** @param {string} parent @param {string} name */
export const childOf = (parent, name) => `${parent === '/' ? '' : parent}/${name}`;

/** Returns the root, each further ancestor, and the path itself. @param {string} path */
export function lineage(path) {
  const paths = ['/'];
  for (const name of path.split('/').filter(Boolean)) paths.push(childOf(paths.at(-1) ?? '/', name));
  return paths;
}

/** Returns the top of the smallest subtree that has both paths. @param {string} one @param {string} other */
export function commonAncestor(one, other) {
  const above = lineage(other);
  return (
    lineage(one)
      .filter((path) => above.includes(path))
      .at(-1) ?? '/'
  );
}

/** Adds the leading slash, and drops the empty segments, of a typed path. @param {string} text */
export const normalize = (text) => '/' + text.split('/').filter(Boolean).join('/');

/** Decodes a segment of an address. One that is not UTF-8 stays as it was typed. @param {string} segment */
export function decodeSegment(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
