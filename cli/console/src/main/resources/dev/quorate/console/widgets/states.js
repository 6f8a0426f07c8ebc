// What a view shows instead of its content: that it is loading, that there is nothing, or what went wrong.
import { el } from '../core/dom.js';
import { bytes, number, sentence } from '../logic/format.js';
import { button } from './controls.js';
import { icon } from './icons.js';
/** @import { VNodeChild } from '/lib/vue.js' */
/** @import { Task } from '../core/task.js' */
/** @import { Failure } from '../core/types.js' */
/** @import { Tone } from './controls.js' */
/** @import { IconName } from './icons.js' */

/** @param {IconName} name @param {string} title @param {VNodeChild} text @param {VNodeChild[]} actions */
export const blank = (name, title, text, ...actions) =>
  el('.blank', el('.halo', icon(name)), el('h2', title), el('p', text), actions.length > 0 && el('.actions', actions));

/** @param {Tone} tone @param {VNodeChild[]} content */
export const notice = (tone, ...content) =>
  el(
    '.notice',
    { class: tone, role: tone === 'bad' ? 'alert' : undefined },
    icon(tone === 'bad' || tone === 'warn' ? 'alert' : 'info'),
    el('div', ...content),
  );

/** @param {Failure | null} failure */
export const failureNotice = (failure) => failure && notice('bad', sentence(failure.message));

/** @param {number} [rows] */
export const skeleton = (rows = 4) =>
  el(
    '.skeleton',
    { role: 'status', 'aria-label': 'Loading' },
    Array.from({ length: rows }, () => el('i')),
  );

/** Shows how far a task has come, and lets the user cancel it. @param {Task<unknown>} task */
export function progress({ progress: state, cancel }) {
  const amount = state?.unit === 'BYTES' ? bytes : number;
  const total = state && state.total > 0 ? state.total : null;
  return el(
    '.progress',
    { role: 'status' },
    el(
      '.row',
      el('b', state?.task || 'Waiting for the ensemble'),
      state?.task && el('span.muted', amount(state.done), total && ` of ${amount(total)}`),
      el('.tools', button('Cancel', cancel)),
    ),
    el(
      '.track',
      el('i', state && total ? { style: { width: `${(100 * state.done) / total}%` } } : { class: 'endless' }),
    ),
  );
}

const OTHER_LOGIN = 'For another login, start the console again.';

/** @type {Partial<Record<Failure['code'], string>>} */
const TITLES = {
  CANCELLED: 'Cancelled',
  DENIED: 'Access is denied',
  NOT_FOUND: 'Not found',
  STOPPED: 'No connection to the console',
  UNREACHABLE: 'The ensemble cannot answer',
  USAGE: 'Something is missing',
};

/** @param {Failure} failure @param {() => unknown} retry */
export const failed = ({ code, message }, retry) =>
  blank(
    code === 'DENIED' ? 'lock' : code === 'CANCELLED' ? 'close' : 'alert',
    TITLES[code] ?? 'That did not work',
    code === 'DENIED' ? `${sentence(message)} ${OTHER_LOGIN}` : sentence(message),
    button('Try again', retry, { icon: 'refresh' }),
  );

/**
 * Says that a result leaves out what the console's login may not read.
 * @param {string} consequence @param {string[]} reasons
 */
export const deniedNotice = (consequence, reasons) =>
  reasons.length > 0 &&
  notice(
    'warn',
    el('b', consequence),
    reasons.map((reason) => el('p', sentence(reason))),
    el('p', OTHER_LOGIN),
  );

/**
 * Shows long work: its progress, then its result or its failure.
 * @template T @param {Task<T>} task @param {(result: T) => VNodeChild} content
 */
export function awaited(task, content) {
  if (task.running) return progress(task);
  return task.failure ? failed(task.failure, task.restart) : task.result && content(task.result);
}

/**
 * Shows a repeated call. After a failure the last result stays, with a warning.
 * @template T @param {Task<T>} task @param {(result: T) => VNodeChild} content
 */
export function polled({ result, failure, restart }, content) {
  if (result === null) return failure ? failed(failure, restart) : skeleton();
  return [
    failure && notice('warn', el('b', 'This is no longer current. '), sentence(failure.message)),
    content(result),
  ];
}
