// How the page moves the boundaries of an undo.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseTime } from '../../main/resources/dev/quorate/console/logic/format.js';
import { moved } from '../../main/resources/dev/quorate/console/logic/selection.js';

test('a boundary takes the other along only if it passes it, also within a millisecond', () => {
  const at = (/** @type {string} */ id) => ({ id, timeMs: 5 });
  const selection = { path: '/', session: '', first: at('0x100000009-2'), last: at('0x100000009-10') };
  assert.deepEqual(moved(selection, 'first', at('0x100000009-9')).last, selection.last);
  assert.deepEqual(moved(selection, 'first', at('0x10000000a-0')).last, at('0x10000000a-0'));
  assert.deepEqual(moved(selection, 'last', { id: '', timeMs: 4 }).first, { id: '', timeMs: 4 });
});

test('a typed time may omit its date and its last digits', () => {
  const noon = new Date(2026, 1, 3, 12).getTime();
  assert.equal(parseTime('2026-02-03 12:00:01.25', 0, false), noon + 1250);
  assert.equal(parseTime(' 12:00 ', noon, true), noon + 59_999);
  for (const text of ['', 'noon', '25:00', '2026-02-30 12:00']) assert.equal(parseTime(text, noon, false), null);
});
