// The state that all pages share.
import { reactive, ref, shallowRef, watchEffect } from '/lib/vue.js';
import { call, serverFailure } from './api.js';
/** @import { CallOptions } from './api.js' */
/** @import { About, Overview } from './types.js' */

const KEPT_MS = 3_600_000;
const THEME = 'quorate.theme';

export const about = shallowRef(/** @type {About | null} */ (null));
export const overview = shallowRef(/** @type {Overview | null} */ (null));
/** Returns whether the ensemble may have changed without the pages showing it. */
export const isOutdated = () => Boolean(serverFailure.value || overview.value?.stale);
export const toast = ref('');
/** The outcomes of writes whose dialog is gone, by job. Each stays until the user dismisses it. */
export const warnings = reactive(/** @type {Map<string, string>} */ (new Map()));
export const dark = ref(
  (localStorage.getItem(THEME) ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : '')) === 'dark',
);

watchEffect(() => (document.documentElement.dataset.theme = dark.value ? 'dark' : 'light'), { flush: 'sync' });

export function toggleTheme() {
  dark.value = !dark.value;
  localStorage.setItem(THEME, dark.value ? 'dark' : 'light');
}

/** Fetches the state of the ensemble, and the samples that are new. @param {CallOptions} options */
export async function refreshOverview(options) {
  const known = overview.value?.samples ?? [];
  const [info, next] = await Promise.all([
    about.value ?? call('about', {}, options),
    call('overview', { timeMs: known.at(-1)?.timeMs ?? 0 }, options),
  ]);
  about.value = info;
  if (next.timeMs !== overview.value?.timeMs || next.stale !== overview.value.stale) {
    const kept = known.filter((sample) => sample.timeMs > next.timeMs - KEPT_MS && sample.timeMs <= next.timeMs);
    overview.value = { ...next, samples: [...kept, ...next.samples] };
  }
}

/** Confirms an action for a few seconds. @param {string} message */
export function announce(message) {
  toast.value = message;
  setTimeout(() => toast.value === message && (toast.value = ''), 6000);
}
