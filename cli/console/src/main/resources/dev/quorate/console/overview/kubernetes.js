// What the operator reports: the Ensemble's conditions, and the members' Pods.
import { el } from '../core/dom.js';
import { ago, NONE } from '../logic/format.js';
import { badge, card, table } from '../widgets/controls.js';
import { notice } from '../widgets/states.js';
/** @import { Condition, OperatorView } from '../core/types.js' */

/** @param {Condition} condition */
function tone({ type, status }) {
  if (status === 'Unknown') return 'warn';
  if (type === 'Progressing') return status === 'True' ? 'accent' : 'plain';
  if (type === 'Degraded') return status === 'True' ? 'bad' : 'plain';
  return status === 'True' ? 'good' : 'warn';
}

/** @param {OperatorView} view */
export const operatorStep = ({ nextStep, conditions }) =>
  nextStep !== 'None.' &&
  notice(
    conditions.some((condition) => tone(condition) === 'bad') ? 'warn' : 'accent',
    el('b', 'Operator: '),
    nextStep,
  );

/** @param {OperatorView} view */
export function kubernetesCards({ conditions, pods }) {
  const progressing = conditions.find(({ type, status }) => type === 'Progressing' && status === 'True');
  return el(
    '.columns',
    card(
      'Conditions',
      null,
      table(
        [
          { title: 'Type', width: '120px' },
          { title: 'Status', width: '96px' },
          { title: 'Reason' },
          { title: 'Since', numeric: true, width: '110px' },
        ],
        conditions.map((condition) =>
          el(
            'tr',
            { title: condition.message },
            el('td', condition.type),
            el('td', badge(condition.status, tone(condition))),
            el('td', condition.reason),
            el('td.numeric.muted', ago(Date.parse(condition.lastTransitionTime))),
          ),
        ),
      ),
    ),
    card(
      'Pods',
      progressing
        ? badge(progressing.reason, 'accent', progressing.message)
        : el('span.muted', 'No change in progress'),
      table(
        [
          { title: 'Pod', width: '15%' },
          { title: 'State', width: '25%' },
          { title: 'Image' },
          { title: 'Restarts', numeric: true, width: '76px' },
          { title: 'Created', numeric: true, width: '116px' },
        ],
        pods.map((pod) =>
          el(
            'tr',
            el('td.mono', { title: `${pod.name} on node ${pod.node ?? NONE}` }, pod.name),
            el('td', badge(pod.state, pod.state === 'Ready' ? 'good' : 'warn')),
            el('td.mono', { title: pod.image }, pod.image.slice(pod.image.lastIndexOf('/') + 1)),
            el('td.numeric', pod.restarts),
            el('td.numeric.muted', ago(Date.parse(pod.created))),
          ),
        ),
      ),
    ),
  );
}
