// Proposes the selection of an undo, and moves its boundaries.
import { commonAncestor } from './paths.js';
/** @import { Boundary, Change, Nearby, Scope, Tally, UndoSelection, Zone } from '../core/types.js' */

/** @param {Change} row @returns {UndoSelection} */
export const proposal = ({ path, firstId, firstTimeMs, id, timeMs, author }) => ({
  path,
  first: { id: firstId, timeMs: firstTimeMs },
  last: { id, timeMs },
  session: author.session,
});

/** The id of a change is its zxid and its index. @param {Boundary} one @param {Boundary} other */
function isAfter(one, other) {
  if (!one.id || !other.id) return one.timeMs > other.timeMs;
  const [zxid = 0n, index = 0n, otherZxid = 0n, otherIndex = 0n] = `${one.id}-${other.id}`.split('-').map(BigInt);
  return zxid === otherZxid ? index > otherIndex : zxid > otherZxid;
}

/**
 * Moves a boundary. It takes the other one along if it passes that.
 * @param {UndoSelection} selection @param {'first' | 'last'} side @param {Boundary} target @returns {UndoSelection}
 */
export function moved(selection, side, { id, timeMs }) {
  const next = { ...selection, [side]: { id, timeMs } };
  return isAfter(next.first, next.last) ? { ...next, first: next[side], last: next[side] } : next;
}

/** @param {Nearby} nearby @param {Zone} zone @param {Scope} scope */
export const tallyOf = ({ tallies }, zone, scope) => tallies.find((each) => each.zone === zone && each.scope === scope);

/** Returns the smallest selection that also has these changes. @param {UndoSelection} selection @param {Tally} tally */
export const including = (selection, { zone, scope, all }) => ({
  path: commonAncestor(selection.path, all.top),
  first: zone === 'BEFORE' ? moved(selection, 'first', all.first).first : selection.first,
  last: zone === 'AFTER' ? moved(selection, 'last', all.last).last : selection.last,
  session: scope === 'PATH' || scope === 'NEITHER' ? '' : selection.session,
});

/**
 * Sums the unselected deletes and overwrites of the selected sessions, in the path or outside. The selection that has them
 * starts with the first of them, because an earlier create would make their undo keep the znode as it is. It ends with
 * their last change there, so that the znodes which they went on to create are counted.
 * @param {UndoSelection} selection @param {Nearby} nearby @param {Scope} scope
 */
export function unselectedLosses(selection, { tallies }, scope) {
  const own = tallies.filter((each) => each.scope === scope && (scope === 'SESSION' || each.zone !== 'BETWEEN'));
  const spans = own.flatMap(({ losses }) => losses ?? []);
  if (spans.length === 0) return null;
  const top = spans.map((span) => span.top).reduce(commonAncestor);
  let wider = { ...selection, path: commonAncestor(selection.path, top) };
  for (const { zone, losses, all } of own) {
    const end = commonAncestor(wider.path, all.last.path) === wider.path ? all : losses;
    if (zone === 'BEFORE' && losses) wider = moved(wider, 'first', losses.first);
    if (zone === 'AFTER' && end) wider = moved(wider, 'last', end.last);
  }
  return { changes: spans.reduce((sum, span) => sum + span.changes, 0), top, wider };
}
