import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import {
  asText,
  comparableLines,
  fromEditable,
  indented,
  toEditable,
} from '../../main/resources/dev/quorate/console/logic/data.js';
import { diff, distinguishable, withContext } from '../../main/resources/dev/quorate/console/logic/diff.js';
import { fromVisible, lastIndexInAnyCase } from '../../main/resources/dev/quorate/console/logic/format.js';
import { decodeSegment } from '../../main/resources/dev/quorate/console/logic/paths.js';
import { squarify } from '../../main/resources/dev/quorate/console/logic/treemap.js';
import { survives } from '../../main/resources/dev/quorate/console/overview/health.js';

/** @param {string} text */
const utf8 = (text) => new TextEncoder().encode(text);

test('an editor returns the bytes that it was given', () => {
  for (const data of [
    utf8('a\nb'),
    utf8('a\r\nb\r\n'),
    utf8('a\r\nb\n'),
    utf8('␍\r'),
    utf8('\ufeffbom'),
    Uint8Array.of(0, 255, 13),
    utf8(''),
  ]) {
    const { text, encoding } = toEditable(data);
    assert.ok(!text.includes('\r'), 'a text field would drop it');
    assert.deepEqual(fromEditable(text, encoding), data);
  }
  assert.deepEqual(toEditable(utf8('a\r\nb\n')), { text: 'a␍\nb\n', encoding: 'mixed' });
  assert.equal(fromEditable('0g', 'hex'), null);
  assert.equal(fromEditable('012', 'hex'), null);
});

test('a value that is cut inside a character is still text', () => {
  const cut = utf8('aé').subarray(0, 2);
  assert.equal(asText(cut), null);
  assert.equal(asText(cut, true), 'a');
});

test('indenting keeps large numbers, escapes and empty containers', () => {
  assert.equal(
    indented('{"id":9007199254740993,"a\\"{":[],"b":[1]}'),
    '{\n  "id": 9007199254740993,\n  "a\\"{": [],\n  "b": [\n    1\n  ]\n}',
  );
});

test('a change of only the white space in JSON stays visible', () => {
  assert.deepEqual(comparableLines([utf8('[1]'), utf8('[ 1]')], false), [['[1]'], ['[ 1]']]);
});

test('a diff has both lists, and keeps what they share', () => {
  const lines = diff([...'xabcdy'], [...'xbedfy']);
  assert.equal(
    lines.map(({ kind, text }) => ({ same: '', removed: '-', added: '+', gap: '' })[kind] + text).join(' '),
    'x -a b -c +e d +f y',
  );
});

test('changed lines never look the same', () => {
  /** @param {string} before @param {string} after */
  const shown = (before, after) => distinguishable(diff([before], [after])).map((line) => line.text);
  assert.deepEqual(shown('a b', 'a b\r'), ['a b', 'a b\\r']);
  assert.deepEqual(shown('a', 'a '), ['a', 'a·']);
  assert.deepEqual(shown('\ta', '\u00a0a'), ['→a', '\\u00a0a']);
  assert.deepEqual(shown('a', '\ufeffa\u200b'), ['a', '\\ufeffa\\u200b']);
  assert.deepEqual(shown('\u00e9', 'e\u0301'), ['é', 'e\\u0301']);
  assert.deepEqual(shown('a b', 'a c'), ['a b', 'a c']);
});

test('a match keeps its position where case changes the length', () => {
  assert.equal(lastIndexInAnyCase('İstanbul-ß-Needle', 'NEEDLE'), 11);
  assert.equal(lastIndexInAnyCase('-İstanbul', 'ist'), 1);
  assert.equal(lastIndexInAnyCase('ΟΔΟΣ', 'οδος'), 0);
});

test('an edited field gets back only the characters that it had', () => {
  assert.equal(fromVisible('a\\u202e\\x01', '\u202e'), 'a\u202e\\x01');
});

test('lines far from a change become one gap', () => {
  const lines = withContext(diff([...'abcdefghij'], [...'abcdefghiJ']));
  assert.deepEqual(
    lines.map((line) => line.text),
    ['', 'g', 'h', 'i', 'j', 'J'],
  );
});

test('the tiles of a treemap have their shares, and stay inside it', () => {
  const weights = [6, 6, 4, 3, 2, 2, 1];
  squarify(weights, { x: 0, y: 0, width: 6, height: 4 }).forEach(({ x, y, width, height }, i) => {
    assert.ok(Math.abs(width * height - (weights[i] ?? 0)) < 1e-9);
    assert.ok(x + width < 6 + 1e-9 && y + height < 4 + 1e-9);
  });
});

test('the types are those of the libraries that Maven packages', () => {
  const { devDependencies } = JSON.parse(readFileSync('package.json', 'utf8'));
  const webJars = [
    ...readFileSync('pom.xml', 'utf8').matchAll(/webjars\.npm<.*\s*<artifactId>(.*)<.*\s*<version>(.*)</g),
  ];
  assert.equal(webJars.length, 2);
  for (const [, name = '', version] of webJars) assert.equal(devDependencies[name], version);
});

test('a mistyped address still names a path', () => {
  assert.deepEqual(['%C3%A4%20b', '100%ff'].map(decodeSegment), ['ä b', '100%ff']);
});

test('different host names are not taken for different machines', () => {
  /** @param {number} nodes @param {object | null} kubernetes */
  const text = (nodes, kubernetes) =>
    survives(/** @type {any} */ ({ tolerance: { members: 2, nodes, zones: null }, kubernetes }))?.split(': ')[1];
  assert.equal(text(2, null), '2 members');
  assert.equal(text(1, null), '2 members, at most 1 host');
  assert.equal(text(0, null), '2 members, 0 hosts');
  assert.equal(text(2, {}), '2 members, 2 nodes');
});
