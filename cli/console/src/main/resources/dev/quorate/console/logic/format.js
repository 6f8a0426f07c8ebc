// Formats numbers, times and paths for people.

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
const WHOLE = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
const COMPACT = new Intl.NumberFormat('en-US', { notation: 'compact', maximumSignificantDigits: 3 });

/** Stands for a value that is not known. */
export const NONE = '–';

/** @param {number | null | undefined} value */
export const number = (value) => (value == null ? NONE : WHOLE.format(value));

/** @param {number} value */
export const compact = (value) => COMPACT.format(value);

/** @param {number} value @param {string} noun @param {string} [plural] */
export const count = (value, noun, plural = `${noun}s`) => `${number(value)} ${value === 1 ? noun : plural}`;

/** @param {number} value */
export function bytes(value) {
  const power = value < 1024 ? 0 : Math.floor(Math.log2(value) / 10);
  return `${(value / 1024 ** power).toFixed(power ? 1 : 0)} ${BYTE_UNITS[power]}`;
}

/** @param {number | null | undefined} ms */
export function duration(ms) {
  if (ms == null) return NONE;
  if (ms < 999.5) return `${Number(ms.toPrecision(ms < 10 ? 2 : 3))} ms`;
  return `${Number((ms / 1000).toPrecision(3))} s`;
}

/** @param {number} timeMs @param {number} [nowMs] */
export function ago(timeMs, nowMs = Date.now()) {
  const seconds = Math.max(0, Math.floor((nowMs - timeMs) / 1000));
  if (seconds < 60) return `${seconds} s ago`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ago`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3600)} h ago` : `${Math.floor(seconds / 86_400)} days ago`;
}

/** Returns the local time of day. @param {number} timeMs */
export const clock = (timeMs) => new Date(timeMs).toTimeString().slice(0, 8);

/** Returns the local date and time. @param {number} timeMs */
export const dateTime = (timeMs) => `${new Date(timeMs).toLocaleDateString('sv-SE')} ${clock(timeMs)}`;

/** @param {number} timeMs */
export const milliseconds = (timeMs) => `.${String(timeMs % 1000).padStart(3, '0')}`;

/**
 * Reads a local time with optional milliseconds. Returns null for anything else.
 * @param {string} text @param {number} dayMs Gives the date if the text has none.
 * @param {boolean} roundUp Whether omitted digits stand for the end of that minute or second.
 */
export function parseTime(text, dayMs, roundUp) {
  const match = /^(?:(\d{4}-\d\d-\d\d)[ T])?(\d\d?):(\d\d)(?::(\d\d)(?:\.(\d{1,3}))?)?$/.exec(text.trim());
  if (!match) return null;
  const [, day = dateTime(dayMs).slice(0, 10), hour = '', minute, second = roundUp ? '59' : '00', part = ''] = match;
  const local = `${day} ${hour.padStart(2, '0')}:${minute}:${second}`;
  const timeMs = new Date(`${local.replace(' ', 'T')}.${part.padEnd(3, roundUp ? '9' : '0')}`).getTime();
  return timeMs >= 0 && dateTime(timeMs) === local ? timeMs : null;
}

/** Returns the local time, with the date unless it is today. @param {number} timeMs */
export const time = (timeMs) =>
  new Date(timeMs).toDateString() === new Date().toDateString() ? clock(timeMs) : dateTime(timeMs);

/** Ends a message of the server with a full stop. @param {string} message */
export const sentence = (message) => (/[.?!]$/.test(message) ? message : `${message}.`);

/** @param {string} char */
export function escape(char) {
  const hex = (char.codePointAt(0) ?? 0).toString(16);
  return char < '\x80' ? `\\x${hex.padStart(2, '0')}` : `\\u${hex.padStart(4, '0')}`;
}

const MISLEADING = /(?![\n\t])[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/**
 * Escapes control characters and those that reorder text, as the command-line tool does. Messages keep their lines.
 * @param {string} text
 */
export const visible = (text) => text.replace(MISLEADING, escape);

/**
 * Reverses `visible` for an edited text. Only characters of the original return, so a typed backslash stays one.
 * @param {string} edited @param {string} original
 */
export const fromVisible = (edited, original) =>
  (original.match(MISLEADING) ?? []).reduce((text, char) => text.replaceAll(escape(char), char), edited);

/** Unlike toLowerCase, this keeps each character's position. @param {string} text */
const foldCase = (text) =>
  text.replace(/[A-Z]|[^\0-\x7f]/gu, (char) => {
    const upper = char.toUpperCase();
    return (upper.length === char.length ? upper : char).toLowerCase().slice(0, char.length);
  });

/** Returns the last position of a text in any case, or -1. @param {string} text @param {string} wanted */
export const lastIndexInAnyCase = (text, wanted) => foldCase(text).lastIndexOf(foldCase(wanted));
