// Names the kinds of changes.
import { badge } from '../widgets/controls.js';
/** @import { ChangeKind } from '../core/types.js' */

const LABELS = /** @type {const} */ ({
  CREATE: ['create', 'good'],
  SET_DATA: ['set data', 'accent'],
  SET_ACL: ['set ACL', 'warn'],
  DELETE: ['delete', 'bad'],
  DELETE_CHILDREN: ['delete', 'bad'],
});

/** @param {ChangeKind} kind */
export const kindBadge = (kind) => badge(LABELS[kind][0], LABELS[kind][1]);
