// Makes the state of a call reactive: running, progress, result and failure.
import { onScopeDispose, ref, shallowReactive, watch } from '/lib/vue.js';
import { call, CallError } from './api.js';
import { warnings } from './store.js';
/** @import { CallOptions } from './api.js' */
/** @import { Failure, Progress } from './types.js' */

/**
 * @template T
 * @typedef {object} Task
 * @property {boolean} running
 * @property {Progress | null} progress
 * @property {T | null} result The last one. It stays while the task runs again, and after a failure.
 * @property {Failure | null} failure
 * @property {() => Promise<T | null>} run Supersedes a run in progress. Resolves to null unless it succeeds.
 * @property {() => Promise<T | null>} restart Like run, but forgets the last outcome first.
 * @property {() => void} cancel
 */

/**
 * Returns a task that ends with the component that created it.
 * @template T
 * @param {(options: CallOptions) => Promise<T>} work
 * @param {() => unknown} [stop] Ends the work in another way than by aborting its call.
 * @returns {Task<T>}
 */
export function useTask(work, stop) {
  let current = new AbortController();
  /** @type {Task<T>} */
  const task = shallowReactive({
    running: false,
    progress: null,
    result: null,
    failure: null,
    cancel: () => (stop ? task.running && stop() : current.abort()),
    restart() {
      Object.assign(task, { result: null, failure: null });
      return task.run();
    },
    async run() {
      current.abort();
      const own = (current = new AbortController());
      /** @param {Partial<Task<T>>} state */
      const update = (state) => own === current && Object.assign(task, state);
      update({ running: true, progress: null });
      try {
        const result = await work({ signal: own.signal, onProgress: (progress) => update({ progress }) });
        return update({ running: false, result, failure: null }) ? result : null;
      } catch (thrown) {
        update({
          running: false,
          failure: thrown instanceof CallError ? thrown : new CallError('FAILED', `${thrown}`),
        });
        return null;
      }
    },
  });
  onScopeDispose(task.cancel);
  return task;
}

/**
 * Returns a task that writes. If its component goes away first, a warning says what may have happened, and `run`
 * resolves to null.
 * @template T
 * @param {() => string} subject Such as "The write to /a".
 * @param {(options: CallOptions, job: string) => Promise<T>} work
 * @param {boolean} [stoppable] Whether cancelling asks the server to stop, whose failure then says how far it has come.
 * @param {(result: T) => string} [summary] For a result that may be less than a full success.
 */
export function useWrite(subject, work, stoppable = false, summary) {
  let job = crypto.randomUUID();
  const uncertain = () => `${subject()} may be applied${stoppable ? ' in part' : ''}`;
  let disposed = false;
  const stop = () => call('stop', { job }).catch(() => null);
  /** @param {Failure} failure @returns {never} */
  function onFailure(failure) {
    if (failure.code === 'STOPPED') throw new CallError('OUTCOME_UNKNOWN', `${failure.message}. ${uncertain()}`);
    if (disposed && stoppable) warnings.set(job, `${subject()} has ended. ${failure.message}`);
    throw failure;
  }
  /** @param {T} result */
  function onResult(result) {
    const outcome = summary ? `has ended. ${summary(result)}` : 'is applied, although its dialog was closed';
    if (disposed) warnings.set(job, `${subject()} ${outcome}`);
    return disposed ? null : result;
  }
  /** @param {CallOptions} options */
  function attempt(options) {
    job = crypto.randomUUID(); // a late stop must not end the next attempt
    return work(options, job).then(onResult, onFailure);
  }
  /** @type {Task<T | null>} */
  const task = useTask(attempt, stoppable ? stop : undefined);
  onScopeDispose(() => {
    disposed = true;
    if (task.running) warnings.set(job, `${uncertain()}, because it was already sent. Check the result`);
  });
  return task;
}

const SETTLE_MS = 1000;

/**
 * Returns a flag that is set for a moment whenever the source changes to something, so that a repeated click does not
 * confirm what the user has not seen.
 * @param {() => unknown} source
 */
export function useJustChanged(source) {
  const changed = ref(false);
  watch(source, (value, _, onCleanup) => {
    changed.value = Boolean(value);
    const timer = setTimeout(() => (changed.value = false), SETTLE_MS);
    onCleanup(() => clearTimeout(timer));
  });
  return changed;
}

/**
 * Returns a task that runs now, whenever its input changes, and at an interval while the tab is visible.
 * @template T
 * @param {number} intervalMs
 * @param {(options: CallOptions) => Promise<T>} work
 * @param {{ input?: () => unknown, paused?: { value: boolean } }} [options]
 */
export function usePoll(intervalMs, work, { input = () => null, paused } = {}) {
  const task = useTask(work);
  watch(input, () => task.run(), { immediate: true });
  const timer = setInterval(() => !task.running && !document.hidden && !paused?.value && task.run(), intervalMs);
  onScopeDispose(() => clearInterval(timer));
  return task;
}
