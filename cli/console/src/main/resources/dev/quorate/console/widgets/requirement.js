// Says what a page needs if the members' admin ports, or their token, are missing.
import { el } from '../core/dom.js';
import { address } from '../core/router.js';
import { overview } from '../core/store.js';
import { sentence } from '../logic/format.js';
import { blank } from './states.js';
/** @import { Failure } from '../core/types.js' */

/** @param {string} page @param {Failure} failure */
export const needsAdminPort = (page, failure) =>
  el(
    '.card',
    blank(
      'pulse',
      'No Quorate member answers on its admin port',
      [
        `The ${page} page needs that port: check `,
        el('code', '--endpoints'),
        '. With Apache ZooKeeper, only the Tree page works.',
      ],
      el('a.button', { href: address('tree') }, 'Open the tree'),
    ),
    el('footer', sentence(failure.message)),
  );

/**
 * Returns the explanation if a page failed for one of these two reasons, and otherwise null.
 * @param {string} page @param {string} reason Why the page needs the token. @param {Failure | null} failure
 */
export function missingRequirement(page, reason, failure) {
  const down = overview.value?.failure;
  // Once a member has answered, the endpoints are right, and the page shows its own failure.
  if (down && !overview.value?.kubernetes && overview.value?.events.length === 0) return needsAdminPort(page, down);
  if (!failure || !['USAGE', 'DENIED'].includes(failure.code) || !failure.message.includes('token')) return null;
  return el(
    '.card',
    blank('lock', `The ${page} page needs the admin token`, [
      `${reason} Start the console again with `,
      el('code', '--token-file'),
      '.',
    ]),
    el('footer', sentence(failure.message)),
  );
}
