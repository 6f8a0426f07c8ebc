// The open branches of the tree. Each holds one page of its children, so the size of a parent does not matter.
import { shallowReactive } from '/lib/vue.js';
import { call } from '../core/api.js';
import { childOf, lineage, nameOf } from '../logic/paths.js';
/** @import { Children, Failure, Stat } from '../core/types.js' */

/** @typedef {{ filter: string, offset: number, reveal: string }} Selection */
/** @typedef {Selection & { page: Children | null, failure: Failure | null, loading: AbortController | null }} Branch */
/** @typedef {{ path: string, depth: number, stat: Stat | null, branch: Branch | undefined }} Row */

/** By path. They outlive the page, so that the tree looks the same after a visit to another one. */
export const branches = shallowReactive(/** @type {Map<string, Branch>} */ (new Map()));

/** Opens a branch, or selects other children of it. @param {string} path @param {Partial<Selection>} [selection] */
export async function load(path, selection) {
  const branch =
    branches.get(path) ??
    shallowReactive({ filter: '', offset: 0, reveal: '', page: null, failure: null, loading: null });
  branches.set(path, branch);
  branch.loading?.abort();
  const loading = new AbortController();
  const { filter, offset, reveal } = Object.assign(branch, selection, { loading });
  const outcome = await call('children', { path, filter, offset, reveal }, { signal: loading.signal }).then(
    (page) => ({ page, offset: page.offset, reveal: '', failure: null }),
    (/** @type {Failure} */ failure) => ({ failure, page: failure.code === 'NOT_FOUND' ? null : branch.page }),
  );
  if (!loading.signal.aborted) Object.assign(branch, outcome, { loading: null });
}

/** @param {string} path */
export const toggle = (path) => branches.delete(path) || load(path);

/** Opens the ancestors of a znode, each at the page that leads to it. @param {string} path */
export function reveal(path) {
  const paths = lineage(path);
  return Promise.all(
    paths.slice(0, -1).map((parent, i) => {
      const name = nameOf(paths[i + 1] ?? '');
      const shown = branches.get(parent)?.page?.children.some((child) => child.name === name);
      return shown || load(parent, { filter: '', reveal: name });
    }),
  );
}

/** Returns the visible znodes, each before its children. @returns {Row[]} */
export function visibleRows(path = '/', depth = 0, stat = /** @type {Stat | null} */ (null)) {
  const branch = branches.get(path);
  const children = branch?.page?.children ?? [];
  return [
    { path, depth, stat, branch },
    ...children.flatMap((child) => visibleRows(childOf(path, child.name), depth + 1, child.stat)),
  ];
}

/** Reads the visible branches again, one at a time, because a browser has few connections to a server. */
export async function refresh() {
  for (const { path, branch } of visibleRows()) {
    if (branch && !branch.loading && branches.has(path)) await load(path);
  }
}
