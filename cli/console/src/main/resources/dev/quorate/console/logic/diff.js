// Compares two lists of lines.
import { escape } from './format.js';

/** Bounds the time and the memory of the comparison. Beyond it, the differing middle is replaced as a whole. */
const MAX_CELLS = 4_000_000;
const CONTEXT_LINES = 3;

/** @typedef {{ kind: 'same' | 'removed' | 'added' | 'gap', text: string }} Line */

/** @param {Line['kind']} kind @param {string[]} texts @returns {Line[]} */
const marked = (kind, texts) => texts.map((text) => ({ kind, text }));

/** Returns all lines of both lists, with the fewest removed and added. @param {string[]} a @param {string[]} b */
export function diff(a, b) {
  const shorter = Math.min(a.length, b.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && a[head] === b[head]) head++;
  while (head + tail < shorter && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  return [
    ...marked('same', a.slice(0, head)),
    ...align(a.slice(head, a.length - tail), b.slice(head, b.length - tail)),
    ...marked('same', a.slice(a.length - tail)),
  ];
}

/** Keeps a longest common subsequence. @param {string[]} a @param {string[]} b */
function align(a, b) {
  /** @type {Line[]} */
  const lines = [];
  let i = 0;
  let j = 0;
  if (a.length * b.length <= MAX_CELLS) {
    const table = new Uint16Array((a.length + 1) * (b.length + 1));
    /** The length of the subsequence of a[x..] and b[y..]. @param {number} x @param {number} y */
    const common = (x, y) => table[x * (b.length + 1) + y] ?? 0;
    for (let x = a.length - 1; x >= 0; x--) {
      for (let y = b.length - 1; y >= 0; y--) {
        table[x * (b.length + 1) + y] =
          a[x] === b[y] ? common(x + 1, y + 1) + 1 : Math.max(common(x + 1, y), common(x, y + 1));
      }
    }
    while (i < a.length && j < b.length) {
      const kind = a[i] === b[j] ? 'same' : common(i + 1, j) >= common(i, j + 1) ? 'removed' : 'added';
      lines.push({ kind, text: (kind === 'added' ? b[j] : a[i]) ?? '' });
      if (kind !== 'added') i++;
      if (kind !== 'removed') j++;
    }
  }
  return [...lines, ...marked('removed', a.slice(i)), ...marked('added', b.slice(j))];
}

const UNSEEN = /[\s\p{Cc}\p{Default_Ignorable_Code_Point}]/gu;

/** @param {string} text */
const look = (text) => text.normalize().replace(UNSEEN, '');

/** @param {string} text */
const spelledOut = (text) =>
  text
    .replace(UNSEEN, (char) => ({ ' ': '·', '\t': '→', '\r': '\\r' })[char] ?? escape(char))
    .replace(/\p{M}/gu, escape);

/**
 * Shows the carriage returns of changed lines, and all invisible characters where a removed and an added line look alike.
 * @param {Line[]} lines @returns {Line[]}
 */
export function distinguishable(lines) {
  /** @param {Line['kind']} kind */
  const byLook = (kind) => new Map(lines.filter((line) => line.kind === kind).map(({ text }) => [look(text), text]));
  const [removed, added] = [byLook('removed'), byLook('added')];
  /** @param {string | undefined} text */
  const withoutReturn = (text) => text?.replaceAll('\r', '');
  return lines.map(({ kind, text }) => {
    if (kind === 'same') return { kind, text };
    const twin = withoutReturn((kind === 'added' ? removed : added).get(look(text)));
    const alike = twin !== undefined && twin !== withoutReturn(text);
    return { kind, text: alike ? spelledOut(text) : text.replaceAll('\r', '\\r') };
  });
}

/** Replaces each run of lines that are far from any change with one gap. @param {Line[]} lines */
export function withContext(lines) {
  /** @type {Line[]} */
  const shown = [];
  lines.forEach((line, i) => {
    const near = lines.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1);
    if (near.some((other) => other.kind !== 'same')) shown.push(line);
    else if (shown.at(-1)?.kind !== 'gap') shown.push({ kind: 'gap', text: '' });
  });
  return shown;
}
