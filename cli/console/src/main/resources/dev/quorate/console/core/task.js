// Makes the state of a call reactive: running, progress, result and failure.
import { onScopeDispose, shallowReactive, watch } from '/lib/vue.js';
import { call, CallError } from './api.js';
import { announce } from './store.js';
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
 * Returns a task of many writes. Cancelling it asks the server to stop, and its failure then says how far it has come.
 * If the component is gone by then, as after the browser's Back, that is announced.
 * @template T
 * @param {(job: string, options: CallOptions) => Promise<T>} work
 */
export function useWrites(work) {
  const job = crypto.randomUUID();
  let disposed = false;
  onScopeDispose(() => (disposed = true));
  /** @type {Task<T>} */
  const task = useTask(
    (options) =>
      work(job, options).catch((failure) => {
        if (disposed) announce(failure.message);
        throw failure;
      }),
    async () => {
      // The server may not have begun yet.
      while (task.running && !(await call('stop', { job }).catch(() => true)));
    },
  );
  return task;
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
