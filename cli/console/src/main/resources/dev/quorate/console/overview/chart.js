// A live chart of two series, with a marker for each election and problem.
import uPlot from '/lib/uplot.js';
import { onBeforeUnmount, onMounted, ref, watch } from '/lib/vue.js';
import { component, el } from '../core/dom.js';
import { dark } from '../core/store.js';
import { clock, NONE } from '../logic/format.js';
import { card } from '../widgets/controls.js';
/** @import { Overview, Series } from '../core/types.js' */

const HEIGHT = 150;
const MIN_SPAN_MS = 60_000;
const TICK_SECONDS = [15, 30, 60, 120, 300, 600, 900, 1800];

/**
 * @typedef {object} ChartProps
 * @property {string} title
 * @property {{ key: Series, label: string, colour: string, dashed?: boolean }[]} lines
 * @property {(value: number) => string} format
 * @property {Overview} overview
 * @property {number} spanMs The longest period to show.
 * @property {number} minTop The lowest value for the top of the scale.
 */

/** Resolves a colour of the theme for the canvas. @param {HTMLElement} host @param {string} name */
function themeColour(host, name) {
  host.style.color = `var(--${name})`;
  return getComputedStyle(host).color;
}

export const chart = component(
  ['title', 'lines', 'format', 'overview', 'spanMs', 'minTop'],
  (/** @type {ChartProps} */ props) => {
    const host = ref(/** @type {HTMLElement | null} */ (null));
    const hovered = ref(/** @type {number | null} */ (null));
    /** @type {uPlot | undefined} */
    let plot;

    const samples = () =>
      props.overview.samples.filter((sample) => sample.timeMs >= props.overview.timeMs - props.spanMs);
    /** @returns {uPlot.AlignedData} */
    const data = () => [
      samples().map((sample) => sample.timeMs),
      ...props.lines.map(({ key }) => samples().map((sample) => sample[key])),
    ];

    /** @returns {uPlot.Range.MinMax} */
    function timeRange() {
      const { timeMs, watchedSinceMs } = props.overview;
      return [timeMs - Math.min(props.spanMs, Math.max(MIN_SPAN_MS, timeMs - watchedSinceMs)), timeMs];
    }

    /** @param {uPlot} self */
    function drawEvents(self) {
      const { ctx, bbox } = self;
      for (const { timeMs, kind } of props.overview.events) {
        const x = self.valToPos(timeMs, 'x', true);
        if (x < bbox.left || (kind !== 'ELECTION' && kind !== 'PROBLEM')) continue;
        ctx.fillStyle = themeColour(self.root, kind === 'ELECTION' ? 'violet' : 'bad');
        for (let y = 0; y < bbox.height; y += 6 * devicePixelRatio) {
          ctx.fillRect(Math.round(x), bbox.top + y, devicePixelRatio, 3 * devicePixelRatio);
        }
      }
    }

    function create() {
      const element = host.value;
      if (!element) return;
      const grid = { stroke: themeColour(element, 'line'), width: 1 };
      const axis = {
        stroke: themeColour(element, 'muted'),
        font: `11px ${getComputedStyle(element).fontFamily}`,
        ticks: { show: false },
        gap: 6,
      };
      const series = props.lines.map(({ colour, dashed }) => {
        const stroke = themeColour(element, colour);
        const look = dashed ? { dash: [4, 4] } : { fill: stroke.replace('rgb', 'rgba').replace(')', ', 0.08)') };
        return { stroke, width: 1.5, points: { show: false }, ...look };
      });
      plot?.destroy();
      plot = new uPlot(
        {
          width: element.clientWidth,
          height: HEIGHT,
          ms: 1,
          padding: [10, 28, 0, 0],
          legend: { show: false },
          cursor: { y: false, drag: { x: false }, sync: { key: 'overview' } },
          scales: { x: { range: timeRange }, y: { range: (_, __, max) => [0, 1.15 * Math.max(max, props.minTop)] } },
          axes: [
            {
              ...axis,
              size: 26,
              space: 64,
              incrs: TICK_SECONDS.map((seconds) => 1000 * seconds),
              grid: { show: false },
              values: (_, ticks, __, ___, step) => ticks.map((tick) => clock(tick).slice(0, step < 60_000 ? 8 : 5)),
            },
            { ...axis, size: 56, space: 28, grid, values: (_, ticks) => ticks.map(props.format) },
          ],
          series: [{}, ...series],
          hooks: { draw: [drawEvents], setCursor: [(self) => (hovered.value = self.cursor.idx ?? null)] },
        },
        data(),
        element,
      );
    }

    const resizes = new ResizeObserver(() => plot?.setSize({ width: host.value?.clientWidth ?? 0, height: HEIGHT }));
    onMounted(() => {
      create();
      if (host.value) resizes.observe(host.value);
    });
    onBeforeUnmount(() => {
      resizes.disconnect();
      plot?.destroy();
    });
    watch(dark, create);
    watch([() => props.overview, () => props.spanMs], () => plot?.setData(data()));

    return () => {
      const sample = samples().at(hovered.value ?? -1);
      const values = props.lines.map(({ key, label, colour }) => {
        const value = sample?.[key];
        return el(
          'span',
          el('i.swatch', { class: colour }),
          label,
          el('b', value == null ? NONE : props.format(value)),
        );
      });
      return card(
        props.title,
        el('.legend', values),
        el('.chart', { ref: host, role: 'img', 'aria-label': `Chart: ${props.title}` }),
      );
    };
  },
);
