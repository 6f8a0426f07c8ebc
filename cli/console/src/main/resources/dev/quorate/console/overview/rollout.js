// The EnsembleRollout that the Ensemble follows: its waves, and how far this ensemble has come.
import { el } from '../core/dom.js';
import { NONE, number, sentence } from '../logic/format.js';
import { sum } from '../logic/treemap.js';
import { badge, bar, card, table } from '../widgets/controls.js';
import { notice } from '../widgets/states.js';
/** @import { Phase, RolloutView, Wave } from '../core/types.js' */
/** @import { Tone } from '../widgets/controls.js' */

/** In the order of a wave's bar. @type {[Phase, string, Tone][]} */
const PHASES = [
  ['Updated', 'updated', 'good'],
  ['Soaking', 'soaking', 'accent'],
  ['Updating', 'updating', 'accent'],
  ['RollingBack', 'rolling back', 'warn'],
  ['Failed', 'failed', 'bad'],
  ['Skipped', 'skipped', 'plain'],
  ['Pending', 'pending', 'plain'],
];

/** The tone of each reason of the condition Ready, unless the rollout is under way. @type {Record<string, Tone>} */
const REASONS = { Complete: 'good', Halted: 'bad', RollingBack: 'warn', Paused: 'warn', AwaitingApproval: 'warn' };

/** @param {Wave} wave @param {boolean} isOwn */
function waveRow({ name, phases, approval }, isOwn) {
  const total = sum(Object.values(phases));
  const present = PHASES.flatMap(([phase, label, tone]) =>
    phases[phase] ? { phase, label, tone, count: phases[phase] } : [],
  );
  const started = present.filter(({ phase }) => phase !== 'Pending');
  return el(
    'tr',
    el('td', el('b', name), isOwn && el('span.muted', ' · has this ensemble')),
    el('td', bar(...started.map(({ tone, count }) => /** @type {[string, number]} */ ([tone, count / total])))),
    el('td', present.map(({ label, count }) => `${number(count)} ${label}`).join(', ') || 'None'),
    el('td', approval ? badge(approval, approval === 'needed' ? 'warn' : 'good') : NONE),
  );
}

/** @param {RolloutView} rollout */
export function rolloutCard({ name, status, remark }) {
  if (!status) {
    return card(
      'Fleet rollout',
      null,
      el('footer', `This Ensemble follows EnsembleRollout ${name}. ${sentence(remark)}`),
    );
  }
  const { namespace, image, ready, waves, own } = status;
  const tone = REASONS[ready?.reason ?? ''] ?? 'accent';
  const [, ownLabel, ownTone] = PHASES.find(([phase]) => phase === own.phase) ?? [];
  return card(
    'Fleet rollout',
    [el('span.mono.muted', `${namespace}/${name} → ${image}`), ready && badge(ready.reason, tone)],
    ready && ready.status !== 'True' && notice(tone, sentence(ready.message)),
    table(
      [
        { title: 'Wave', width: '25%' },
        { title: 'Progress', width: '25%' },
        { title: 'Ensembles' },
        { title: 'Approval', width: '104px' },
      ],
      waves.map((wave) => waveRow(wave, wave.name === own.wave)),
    ),
    el('footer', 'This ensemble', badge(ownLabel, ownTone), own.message && sentence(own.message)),
  );
}
