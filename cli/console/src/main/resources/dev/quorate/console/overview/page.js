// The Overview page: health, problems, members, tenants, charts and the timeline.
import { component, el } from '../core/dom.js';
import { address, route, setQuery } from '../core/router.js';
import { isOutdated, overview } from '../core/store.js';
import { ago, bytes, compact, duration, NONE, number, sentence, time } from '../logic/format.js';
import { sum } from '../logic/treemap.js';
import { card, choice, legend, timestamp } from '../widgets/controls.js';
import { icon } from '../widgets/icons.js';
import { needsAdminPort } from '../widgets/requirement.js';
import { failureNotice, notice, skeleton } from '../widgets/states.js';
import { chart } from './chart.js';
import { health, survives } from './health.js';
import { kubernetesCards, operatorStep } from './kubernetes.js';
import { membersCard } from './members.js';
import { rolloutCard } from './rollout.js';
import { tenantsCard } from './tenants.js';
/** @import { Finding, Overview } from '../core/types.js' */

const EVENT_COLOURS = { ELECTION: 'violet', PROBLEM: 'bad', RECOVERY: 'good', CHANGE: 'plain' };

/** @param {string} label @param {string} value @param {string} [detail] */
const figure = (label, value, detail) =>
  el('.figure', el('span.muted', label), el('div', el('b', value), el('span.muted', detail)));

/** @param {Overview} state */
function summary(state) {
  const outdated = isOutdated();
  const { tone, title, text } = outdated
    ? { tone: 'plain', title: 'Not current', text: `The figures below are from ${time(state.timeMs)}.` }
    : health(state);
  const statuses = state.members.flatMap((member) => member.row.status ?? []);
  const status = statuses.find((each) => each.role === 'leader') ?? statuses[0];
  const tree = status?.treeSize;
  return el(
    'section.card.summary',
    el(
      '.verdict',
      { class: tone },
      el('.halo', icon(tone === 'good' ? 'check' : 'alert')),
      el(
        'div',
        el('h1', title),
        el('p.muted', text),
        el('p', { class: state.tolerance?.members === 0 ? 'attention' : 'muted' }, !outdated && survives(state)),
      ),
    ),
    figure('Sessions', number(status?.sessions)),
    figure('Watches', status ? number(sum(statuses.map((each) => each.watches))) : NONE),
    figure('Znodes', number(status?.znodes)),
    figure('Tree size', tree ? bytes(tree.bytes) : NONE, tree?.limitBytes ? ` of ${bytes(tree.limitBytes)}` : ''),
  );
}

/** @param {Finding} finding */
const problem = ({ code, critical, sentence: message, nextStep }) =>
  notice(
    critical ? 'bad' : 'warn',
    el('b', sentence(message)),
    el('span.remark.mono', code),
    el(
      'p',
      el('span.muted', 'Next step: '),
      sentence(nextStep),
      ['TreeFull', 'TreeNearLimit'].includes(code) && [
        ' ',
        el('a', { href: address('tree', '/', { tab: 'space' }) }, 'See what takes the space.'),
      ],
    ),
  );

/** @param {Overview} state */
function charts(state) {
  const minutes = route.value.query.minutes ?? '5';
  const shared = { overview: state, spanMs: 60_000 * (Number(minutes) || 5) };
  return [
    el(
      '.row.section-title',
      el('h2', 'Load'),
      legend(['marker violet', 'Election'], ['marker bad', 'Problem']),
      el(
        '.tools',
        choice(
          'segments',
          [
            ['5', '5 min'],
            ['15', '15 min'],
            ['60', '1 h'],
          ],
          minutes,
          (next) => setQuery({ minutes: next }),
        ),
      ),
    ),
    el(
      '.columns.charts',
      chart({
        ...shared,
        title: 'Requests/s',
        format: (value) => compact(Math.round(value)),
        minTop: 5,
        lines: [
          { key: 'readsPerSecond', label: 'Reads', colour: 'blue' },
          { key: 'writesPerSecond', label: 'Writes', colour: 'orange' },
        ],
      }),
      chart({
        ...shared,
        title: 'Requests/s at a limit',
        format: (value) => compact(Math.ceil(10 * value) / 10),
        minTop: 2,
        lines: [
          { key: 'refusedPerSecond', label: 'Refused', colour: 'rose' },
          { key: 'delayedPerSecond', label: 'Delayed', colour: 'teal', dashed: true },
        ],
      }),
      chart({
        ...shared,
        title: 'Latency',
        format: duration,
        minTop: 1,
        lines: [
          { key: 'p50Ms', label: 'p50', colour: 'blue' },
          { key: 'p99Ms', label: 'p99', colour: 'orange' },
        ],
      }),
      chart({
        ...shared,
        title: 'Sessions',
        format: compact,
        minTop: 5,
        lines: [
          { key: 'sessions', label: 'Open', colour: 'blue' },
          { key: 'connections', label: 'Connected', colour: 'orange', dashed: true },
        ],
      }),
    ),
  ];
}

/** @param {Overview} state */
const timeline = ({ events, watchedSinceMs }) =>
  card(
    'Timeline',
    el(
      'span.muted',
      `Watched since ${time(watchedSinceMs)}. Before that, only starts and the last election are known.`,
    ),
    el(
      'ol.timeline',
      { tabindex: 0 },
      events.map((event) =>
        el(
          'li',
          timestamp(event.timeMs),
          el('i.dot', { class: EVENT_COLOURS[event.kind] }),
          el('span', event.text),
          el('span.muted', ago(event.timeMs)),
        ),
      ),
      events.length === 0 && el('li.muted', 'Nothing has happened yet.'),
    ),
  );

export const overviewPage = component([], () => () => {
  const state = overview.value;
  if (!state) return [el('.card', skeleton(2)), el('.card', skeleton(6))];
  if (state.failure && !state.kubernetes && state.events.length === 0)
    return [el('h1.unseen', 'Overview'), needsAdminPort('Overview', state.failure)];
  return [
    summary(state),
    el(
      '.stack.problems',
      state.findings.map(problem),
      failureNotice(state.failure),
      state.kubernetes && operatorStep(state.kubernetes),
    ),
    state.members.length > 0 && membersCard(state),
    state.tenants.length > 0 && tenantsCard(state),
    state.kubernetes && kubernetesCards(state.kubernetes),
    state.kubernetes?.rollout && rolloutCard(state.kubernetes.rollout),
    charts(state),
    timeline(state),
  ];
});
