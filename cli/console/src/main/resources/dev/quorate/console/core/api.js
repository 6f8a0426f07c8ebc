// Calls the console's server, and holds the key that proves this browser has signed in.
import { ref } from '/lib/vue.js';
/** @import { Calls, Failure, FailureCode, Progress } from './types.js' */

const KEY = 'quorate.key';
const NO_ANSWER = 'The console does not answer';
const MAX_SILENCE_MS = 10_000;

/** Runs from the first call that follows the server's last line. A running call gets several lines each second. */
let silence = /** @type {ReturnType<typeof setTimeout> | undefined} */ (undefined);

/** Set while the server refuses this browser, or does not answer. */
export const serverFailure = ref(/** @type {Failure | null} */ (null));

export class CallError extends Error {
  /** @param {FailureCode} code @param {string} message */
  constructor(code, message) {
    super(message);
    this.code = code;
  }
}

/** Exchanges the token in the printed address for a key. A browser that already has a key keeps it. */
export async function signIn() {
  const token = /^#token=(\w+)$/.exec(location.hash)?.[1];
  if (token) {
    history.replaceState(null, '', location.pathname + location.search);
    const response = await post('sign-in', token, '');
    if (response.ok) localStorage.setItem(KEY, await response.text());
  }
}

/** @param {string} name @param {string} secret @param {string} body @param {AbortSignal} [signal] */
function post(name, secret, body, signal) {
  return fetch(`/api/${name}`, { method: 'POST', headers: { Authorization: `Bearer ${secret}` }, body, signal });
}

function expectAnswer() {
  silence ??= setTimeout(() => (serverFailure.value ??= new CallError('STOPPED', NO_ANSWER)), MAX_SILENCE_MS);
}

function onAnswer() {
  clearTimeout(silence);
  silence = undefined;
  serverFailure.value = null;
}

/** @typedef {{ signal?: AbortSignal, onProgress?: (progress: Progress) => void }} CallOptions */

/**
 * Makes a call. It fails only with a CallError.
 * @template {keyof Calls} N
 * @param {N} name @param {Calls[N][0]} request @param {CallOptions} [options]
 * @returns {Promise<Calls[N][1]>}
 */
export async function call(name, request, { signal, onProgress } = {}) {
  try {
    expectAnswer();
    const response = await post(name, localStorage.getItem(KEY) ?? '', JSON.stringify(request), signal);
    if (!response.ok || !response.body) {
      throw new CallError(response.status === 401 ? 'SIGNED_OUT' : 'FAILED', await response.text());
    }
    for await (const line of lines(response.body)) {
      onAnswer();
      const message = JSON.parse(line);
      if ('error' in message) throw new CallError(message.error.code, message.error.message);
      if ('result' in message) return message.result;
      expectAnswer();
      onProgress?.(message.progress);
    }
    throw new Error('The response has no result');
  } catch (thrown) {
    if (signal?.aborted) throw new CallError('CANCELLED', 'You have cancelled this');
    const failure = thrown instanceof CallError ? thrown : new CallError('STOPPED', NO_ANSWER);
    if (failure.code === 'STOPPED' || failure.code === 'SIGNED_OUT') serverFailure.value = failure;
    throw failure;
  }
}

/** @param {ReadableStream<BufferSource>} body */
async function* lines(body) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let start = '';
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const [first = '', ...rest] = part.value.split('\n');
    start += first;
    for (const next of rest) {
      yield start;
      start = next;
    }
  }
}
