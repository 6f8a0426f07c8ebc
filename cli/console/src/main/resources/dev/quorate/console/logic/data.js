// Converts a znode's data between bytes, text, hex and indented JSON, without changing a byte on the way.

const HEX_COLUMNS = 16;

/** @param {string} base64 */
export function fromBase64(base64) {
  const binary = atob(base64);
  const data = new Uint8Array(binary.length);
  for (let i = 0; i < data.length; i++) data[i] = binary.charCodeAt(i);
  return data;
}

/** @param {Uint8Array} data */
export const toBase64 = (data) => btoa(Array.from(data, (byte) => String.fromCharCode(byte)).join(''));

/**
 * Returns the data as text, or null if it is not UTF-8 or has control characters.
 * @param {Uint8Array} data @param {boolean} [cut] Whether the data may end inside a character.
 */
export function asText(data, cut = false) {
  if (data.some((byte) => byte < 32 && byte !== 9 && byte !== 10 && byte !== 13)) return null;
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(data, { stream: cut });
  } catch {
    return null;
  }
}

/** @param {Uint8Array} row */
const hexBytes = (row) => Array.from(row, (byte) => byte.toString(16).padStart(2, '0')).join(' ');

/** @param {Uint8Array} data */
const hexRows = (data) =>
  Array.from({ length: Math.ceil(data.length / HEX_COLUMNS) }, (_, i) =>
    data.subarray(i * HEX_COLUMNS, (i + 1) * HEX_COLUMNS),
  );

/** Returns lines like those of hexdump -C. @param {Uint8Array} data @param {number} [start] The first offset. */
export const hexDump = (data, start = 0) =>
  hexRows(data).map((row, i) => ({
    offset: (start + i * HEX_COLUMNS).toString(16).padStart(8, '0'),
    hex: hexBytes(row).padEnd(3 * HEX_COLUMNS - 1),
    text: Array.from(row, (byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.')).join(''),
  }));

/** @typedef {'text' | 'crlf' | 'mixed' | 'hex'} Encoding */

/** Unicode's picture of that character. */
export const CARRIAGE_RETURN = '␍';

/**
 * Returns the data as a text field can hold it. Such a field turns every line break into a line feed.
 * @param {Uint8Array} data @returns {{ text: string, encoding: Encoding }}
 */
export function toEditable(data) {
  const text = asText(data);
  if (text !== null && !text.includes('\r')) return { text, encoding: 'text' };
  if (text !== null && !/\r(?!\n)|(?<!\r)\n/.test(text)) return { text: text.replaceAll('\r', ''), encoding: 'crlf' };
  if (text !== null && !text.includes(CARRIAGE_RETURN)) {
    return { text: text.replaceAll('\r', CARRIAGE_RETURN), encoding: 'mixed' };
  }
  return { text: hexRows(data).map(hexBytes).join('\n'), encoding: 'hex' };
}

/** Reverses toEditable. Returns null for invalid hex. @param {string} text @param {Encoding} encoding */
export function fromEditable(text, encoding) {
  if (encoding === 'mixed') return new TextEncoder().encode(text.replaceAll(CARRIAGE_RETURN, '\r'));
  if (encoding !== 'hex') return new TextEncoder().encode(encoding === 'crlf' ? text.replaceAll('\n', '\r\n') : text);
  const digits = text.replace(/\s/g, '');
  if (digits.length % 2 || /[^\da-f]/i.test(digits)) return null;
  return Uint8Array.from(digits.match(/../g) ?? [], (pair) => parseInt(pair, 16));
}

/** Returns whether the text is a JSON object or array. @param {string} text */
export function isJson(text) {
  try {
    return /^\s*[[{]/.test(text) && Boolean(JSON.parse(text));
  } catch {
    return false;
  }
}

/** Deeper levels share one indentation, so that a value of only brackets stays small. */
const MAX_INDENT = 20;

/**
 * Splits valid JSON into tokens with indentation. It keeps each as written, because parsing would round 64-bit numbers.
 * @param {string} json
 */
export function jsonTokens(json) {
  const tokens = json.match(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*}|\[\s*]|[{}[\],:]|[^\s{}[\],:]+/g) ?? [];
  let depth = 0;
  const lineBreak = () => '\n' + '  '.repeat(Math.min(depth, MAX_INDENT));
  /** @param {string} token @param {number} i @returns {{ kind: 'key' | 'string' | 'literal' | 'punctuation', text: string }} */
  function format(token, i) {
    if (token.startsWith('"')) return { kind: tokens[i + 1] === ':' ? 'key' : 'string', text: token };
    if (/^[\w-]/.test(token)) return { kind: 'literal', text: token };
    const opens = token === '{' || token === '[';
    const closes = token === '}' || token === ']';
    depth += Number(opens) - Number(closes);
    const after = opens || token === ',' ? lineBreak() : token === ':' ? ' ' : '';
    return { kind: 'punctuation', text: (closes ? lineBreak() : '') + token + after };
  }
  return tokens.map(format);
}

/** @param {string} json */
export const indented = (json) =>
  jsonTokens(json)
    .map((token) => token.text)
    .join('');

/**
 * Returns the lines by which two values are compared: indented JSON, text or hex, whichever fits both.
 * @param {Uint8Array[]} values @param {boolean} cut
 */
export function comparableLines(values, cut) {
  const texts = values.map((data) => asText(data, cut));
  if (!texts.every((text) => text !== null)) {
    return values.map((data) => hexDump(data).map((row) => `${row.hex}  ${row.text}`));
  }
  const readable = texts.map((text) => (isJson(text) ? indented(text) : text));
  // Indenting must not hide a change of the white space.
  return (readable[0] === readable[1] ? texts : readable).map((text) => (text ? text.split('\n') : []));
}
