// Shows what an undo does with each selected znode, before it runs and afterward.
import { el } from '../core/dom.js';
import { count, number } from '../logic/format.js';
import { notice } from '../widgets/states.js';
/** @import { Account, LeftOutcome } from '../core/types.js' */

/** The label and the explanation of each reason for which a persistent znode is left. @type {[LeftOutcome, string, string][]} */
const REASONS = [
  [
    'CHANGED_AFTER_PREVIEW',
    'changed after the preview',
    'A client wrote or deleted these, or their parents, so the undo skipped them.',
  ],
  ['UNKNOWN', 'outcome unknown', 'The connection was lost, so these may or may not be restored.'],
  ['NOT_REACHED', 'not reached', 'The undo stopped before it restored these.'],
  [
    'CHANGED_SINCE',
    'changed since',
    'A change outside the selection wrote or deleted these, and they were not included.',
  ],
  ['UNREADABLE', 'not compared', "The console's login may not read these, so they may be missing or changed."],
  ['BLOCKED', 'blocked', 'An ephemeral znode has the path of these, or that of an ancestor.'],
  [
    'CREATED',
    'created, still there',
    'The selected changes created these, and they still exist. An undo deletes nothing.',
  ],
];

/** Returns the number of the persistent znodes that may differ from their earlier state. @param {Account} account */
export const leftCount = ({ counts }) => REASONS.reduce((sum, [outcome]) => sum + counts[outcome], 0);

/** @param {Account} account */
export const summary = (account) =>
  [
    `Restored ${count(account.counts.RESTORED, 'znode')}`,
    account.counts.ALREADY_RIGHT > 0 && `${number(account.counts.ALREADY_RIGHT)} already right`,
    account.counts.EPHEMERAL > 0 && `${number(account.counts.EPHEMERAL)} ephemeral, skipped`,
    ...REASONS.map(([outcome, label]) => account.counts[outcome] > 0 && `${number(account.counts[outcome])} ${label}`),
  ]
    .filter(Boolean)
    .join('; ');

/** @param {Account['counts']} counts @param {string} restored The label of that figure. @param {number} [counterSteps] */
export function figures(counts, restored, counterSteps = 0) {
  /** @param {number} value @param {string} label @param {boolean} [isLeft] */
  const figure = (value, label, isLeft) =>
    el('.figure', el('b', { class: { attention: isLeft } }, number(value)), el('span.muted', label));
  return el(
    '.tally',
    figure(counts.RESTORED, restored),
    figure(counts.ALREADY_RIGHT, 'already right'),
    REASONS.map(([outcome, label]) => counts[outcome] > 0 && figure(counts[outcome], label, true)),
    counts.EPHEMERAL > 0 && figure(counts.EPHEMERAL, 'ephemeral, skipped'),
    counterSteps > 0 && figure(counterSteps, counterSteps === 1 ? 'counter step' : 'counter steps'),
  );
}

/** Names the znodes that are left, by reason. @param {Account} account @param {LeftOutcome[]} [except] */
export const leftLists = ({ counts, left }, except = []) =>
  REASONS.filter(([outcome]) => counts[outcome] > 0 && !except.includes(outcome)).map(([outcome, label, why]) => {
    const paths = left[outcome] ?? [];
    return notice(
      'warn',
      el(
        'details.left',
        { open: true },
        el('summary', el('b', `${count(counts[outcome], 'znode')}: ${label}. `), why),
        el(
          'ul.listing.mono',
          { tabindex: 0 },
          paths.map((path) => el('li', path)),
          counts[outcome] > paths.length && el('li.muted', `and ${number(counts[outcome] - paths.length)} more`),
        ),
      ),
    );
  });
