// Shows what takes the space in a subtree, as a treemap and a table.
import { call } from '../core/api.js';
import { component, el } from '../core/dom.js';
import { address, route, setQuery } from '../core/router.js';
import { useTask } from '../core/task.js';
import { bytes, count, NONE, number } from '../logic/format.js';
import { nameOf } from '../logic/paths.js';
import { squarify, sum } from '../logic/treemap.js';
import { bar, card, choice, table } from '../widgets/controls.js';
import { awaited, blank, deniedNotice } from '../widgets/states.js';
/** @import { VNodeChild } from '/lib/vue.js' */
/** @import { Space } from '../core/types.js' */
/** @import { Box } from '../logic/treemap.js' */

/** @typedef {'bytes' | 'znodes'} Measure */

const COLOURS = ['blue', 'teal', 'orange', 'violet', 'rose', 'olive'];
/** The layout assumes this size, and the browser scales it. */
const AREA = { x: 0, y: 0, width: 840, height: 380 };
const LABEL_HEIGHT = 26;
const MAX_TABLE_ROWS = 12;

/** @param {Space} space @param {Measure} measure */
const largestParts = (space, measure) =>
  space.parts.filter((part) => part[measure] > 0).sort((a, b) => b[measure] - a[measure]);

/** @param {string} path @param {Measure} measure */
const spaceAddress = (path, measure) => address('tree', path, { tab: 'space', by: measure });

/**
 * Draws the parts of a subtree, and their parts where there is room.
 * @param {Space} space @param {Measure} measure @param {Box} area @param {string} [colour] That of the enclosing tile.
 * @returns {VNodeChild}
 */
function tiles(space, measure, area, colour) {
  const parts = largestParts(space, measure).filter(
    (part) => part[measure] / space[measure] > 40 / (area.width * area.height),
  );
  const rest = space[measure] - sum(parts.map((part) => part[measure]));
  const items = [
    ...parts.map((part) => ({ part, weight: part[measure] })),
    ...(rest > 0 ? [{ part: null, weight: rest }] : []),
  ].sort((a, b) => b.weight - a.weight);
  const boxes = squarify(
    items.map((item) => item.weight),
    area,
  );
  return items.map(({ part, weight }, i) => {
    const box = boxes[i] ?? area;
    const size = measure === 'bytes' ? bytes(weight) : number(weight);
    const name = part ? nameOf(part.path) : 'All others';
    const own = colour ?? (part ? COLOURS[parts.indexOf(part) % COLOURS.length] : 'plain');
    const style = {
      left: `${(100 * box.x) / AREA.width}%`,
      top: `${(100 * box.y) / AREA.height}%`,
      width: `${(100 * box.width) / AREA.width}%`,
      height: `${(100 * box.height) / AREA.height}%`,
    };
    const inner = {
      x: box.x + 4,
      y: box.y + LABEL_HEIGHT,
      width: box.width - 8,
      height: box.height - LABEL_HEIGHT - 4,
    };
    return [
      el(
        part ? 'a.tile' : '.tile',
        {
          class: [own, { inner: colour }],
          style,
          href: part && spaceAddress(part.path, measure),
          title: `${part?.path ?? name}: ${size}`,
          tabindex: -1,
        },
        box.width > 56 && box.height > 24 && el('span', el('b', name), ` ${size}`),
      ),
      !colour &&
        part &&
        part.parts.length > 0 &&
        inner.width > 40 &&
        inner.height > 24 &&
        tiles(part, measure, inner, own),
    ];
  });
}

/** @param {Space} top @param {string[]} denied */
function picture(top, denied) {
  const measure = route.value.query.by === 'znodes' ? 'znodes' : 'bytes';
  const parts = largestParts(top, measure);
  const rows = [...parts.slice(0, MAX_TABLE_ROWS), ...top.parts.filter((part) => part.partial && part[measure] === 0)];
  const columns = [
    { title: 'Largest subtrees' },
    { title: 'Share', width: '220px' },
    { title: 'Znodes', numeric: true, width: '110px' },
    { title: 'Data', numeric: true, width: '110px' },
  ];
  return card(
    'Space',
    [
      el(
        'span.muted',
        `${top.partial ? 'At least ' : ''}${count(top.znodes, 'znode')} with ${bytes(top.bytes)} of data`,
      ),
      choice(
        'segments',
        [
          ['bytes', 'Data'],
          ['znodes', 'Znodes'],
        ],
        measure,
        (by) => setQuery({ by }),
      ),
    ],
    deniedNotice('The picture and the totals leave out what could not be read.', denied),
    parts.length === 0
      ? !top.partial &&
          blank(
            'tree',
            'Nothing to draw',
            top.znodes > 1 ? 'The znodes below this one have no data.' : 'This znode has no children.',
          )
      : [
          el('.treemap', { 'aria-hidden': true }, tiles(top, measure, AREA)),
          table(
            columns,
            rows.map((part, i) =>
              el(
                'tr',
                el('td', el('a.mono', { href: spaceAddress(part.path, measure) }, part.path)),
                el(
                  'td',
                  el(
                    '.row',
                    bar([COLOURS[i % COLOURS.length] ?? '', part[measure] / top[measure]]),
                    el('span.share', top.partial ? NONE : `${((100 * part[measure]) / top[measure]).toFixed(1)}%`),
                  ),
                ),
                el('td.numeric', part.partial && '≥ ', number(part.znodes)),
                el('td.numeric', part.partial && '≥ ', bytes(part.bytes)),
              ),
            ),
          ),
        ],
  );
}

export const spaceTab = component(['path'], (/** @type {{ path: string }} */ { path }) => {
  const usage = useTask((options) => call('usage', { path }, options));
  usage.run();
  return () => awaited(usage, ({ top, denied }) => picture(top, denied));
});
