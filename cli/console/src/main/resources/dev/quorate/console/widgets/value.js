// Shows a znode's data, and the difference between two values.
import { computed, ref } from '/lib/vue.js';
import { component, el, exact } from '../core/dom.js';
import { asText, comparableLines, fromBase64, hexDump, indented, isJson, jsonTokens } from '../logic/data.js';
import { diff, distinguishable, withContext } from '../logic/diff.js';
import { bytes, count } from '../logic/format.js';
import { badge, card, choice, pager } from './controls.js';
import { blank } from './states.js';
/** @import { VNodeChild } from '/lib/vue.js' */
/** @import { Value } from '../core/types.js' */

const HEX_PAGE_BYTES = 4096;
const MAX_COLOURED_TOKENS = 20_000;
const MAX_DIFF_LINES = 1000;

/** @param {Value | null} value */
export const bytesOf = (value) => fromBase64(value?.content ?? '');

/** @param {string} json */
function jsonView(json) {
  const tokens = jsonTokens(json);
  return tokens.length > MAX_COLOURED_TOKENS
    ? exact(indented(json))
    : tokens.map((token) => el('span', { class: token.kind }, exact(token.text)));
}

export const valueCard = component(
  ['value', 'tools'],
  (/** @type {{ value: Value | null, tools: VNodeChild }} */ props) => {
    const chosen = ref('');
    const hexOffset = ref(0);
    const data = computed(() => bytesOf(props.value));
    const text = computed(() => asText(data.value, props.value?.cut));
    const formats = computed(() =>
      text.value === null ? ['Hex', 'Text'] : isJson(text.value) ? ['JSON', 'Text', 'Hex'] : ['Text', 'Hex'],
    );
    const format = computed(() => (formats.value.includes(chosen.value) ? chosen.value : (formats.value[0] ?? '')));
    const offset = computed(() => (hexOffset.value < data.value.length ? hexOffset.value : 0));
    const content = computed(() => {
      if (format.value === 'JSON') return jsonView(text.value ?? '');
      if (format.value === 'Text') return exact(text.value ?? new TextDecoder().decode(data.value));
      return hexDump(data.value.subarray(offset.value, offset.value + HEX_PAGE_BYTES), offset.value).map((row) =>
        el('div', el('span.faint', row.offset), `  ${row.hex}  `, el('span.muted', row.text)),
      );
    });

    return () => {
      const { value } = props;
      const size = data.value.length;
      if (!value || size === 0)
        return card(
          'Data',
          props.tools,
          blank('info', 'No data', value ? 'The data has 0 bytes.' : 'The data is null.'),
        );
      const paged = format.value === 'Hex' && size > HEX_PAGE_BYTES;
      const page = { total: size, matches: size, offset: offset.value, pageSize: HEX_PAGE_BYTES };
      return card(
        'Data',
        [
          value.gzip && badge('gzip', 'accent', 'Stored compressed, and shown decompressed'),
          el('span.muted', bytes(value.storedBytes), value.gzip && !value.cut && ` → ${bytes(size)}`),
          choice(
            'segments',
            formats.value.map((name) => [name, name]),
            format.value,
            (name) => (chosen.value = name),
          ),
          props.tools,
        ],
        el('pre.data', { tabindex: 0 }, content.value),
        (value.cut || value.trailingBytes > 0 || paged) &&
          el(
            'footer',
            value.cut && `Only the first ${bytes(size)} are shown. quorate get prints the whole value.`,
            !value.cut &&
              value.trailingBytes > 0 &&
              `The gzip data is followed by ${count(value.trailingBytes, 'byte')}, so it cannot be edited here. quorate get prints the whole value.`,
            paged && pager(page, (next) => (hexOffset.value = next)),
          ),
      );
    };
  },
);

/** @param {string[]} before @param {string[]} after @param {(line: string) => VNodeChild} [show] */
export function linesDiff(before, after, show = (line) => line) {
  const lines = withContext(distinguishable(diff(before, after)));
  if (lines.every((line) => line.kind === 'gap')) {
    return el('.diff', el('.gap', before.length ? 'No difference' : 'No data'));
  }
  return el(
    '.diff',
    { tabindex: 0 },
    lines
      .slice(0, MAX_DIFF_LINES)
      .map((line) => el('div', { class: line.kind }, line.kind === 'gap' ? '⋯' : show(line.text))),
    lines.length > MAX_DIFF_LINES && el('.gap', `${count(lines.length - MAX_DIFF_LINES, 'more line')} not shown`),
  );
}

export const valueDiff = component(
  ['before', 'after'],
  (/** @type {{ before: Value | null, after: Value | null }} */ props) => () => {
    const cut = Boolean(props.before?.cut || props.after?.cut);
    const [before = [], after = []] = comparableLines([bytesOf(props.before), bytesOf(props.after)], cut);
    const sides = [props.before, props.after];
    return [
      linesDiff(before, after, exact),
      sides.some((side) => side?.trailingBytes) && el('p.muted', 'The bytes after the gzip data are not compared.'),
      sides.every((side) => side?.storedBytes) &&
        props.before?.gzip !== props.after?.gzip &&
        el('p.muted', props.after?.gzip ? 'Only the new value is compressed.' : 'Only the old value is compressed.'),
      cut && el('p.muted', 'The value is large, so only its start is compared.'),
    ];
  },
);
