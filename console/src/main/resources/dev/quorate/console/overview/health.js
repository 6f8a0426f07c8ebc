// Sums up the ensemble's list of problems in a word and a sentence.
import { count } from '../logic/format.js';
/** @import { Finding, MemberStatus, Overview } from '../core/types.js' */

/** @param {MemberStatus | null} status */
export const isServing = (status) => Boolean(status?.inSync && status.stayOutReason === null);

/** @param {Finding[]} findings */
export const lacksQuorum = (findings) => findings.some((finding) => finding.code === 'NoQuorum');

/** Says how many more failures the ensemble survives. @param {Overview} overview */
export function survives({ tolerance, kubernetes }) {
  if (!tolerance) return null;
  const { members, nodes, zones } = tolerance;
  const parts = [
    count(members, 'member'),
    nodes !== null && count(nodes, kubernetes ? 'node' : 'host'),
    zones !== null && count(zones, 'zone'),
  ];
  return `Failures that it still survives: ${parts.filter(Boolean).join(', ')}`;
}

/** @param {Overview} overview @returns {{ tone: import('../widgets/controls.js').Tone, title: string, text: string }} */
export function health({ failure, members, findings, kubernetes }) {
  if (failure) return { tone: kubernetes ? 'bad' : 'plain', title: 'No status', text: 'No member answers.' };
  const serving = members.filter((member) => isServing(member.row.status));
  const leader = serving.find((member) => member.row.status?.role === 'leader')?.row;
  const text =
    `${serving.length} of ${count(members.length, 'member')} serving` +
    (leader ? ` · member ${leader.id} leads epoch ${leader.status?.epoch}` : '');
  if (lacksQuorum(findings)) return { tone: 'bad', title: 'No quorum', text };
  if (findings.length > 0) {
    return {
      tone: findings.some((finding) => finding.critical) ? 'bad' : 'warn',
      title: count(findings.length, 'problem'),
      text,
    };
  }
  const degraded = kubernetes?.conditions.some(({ type, status }) => type === 'Degraded' && status === 'True');
  return degraded ? { tone: 'warn', title: 'Degraded', text } : { tone: 'good', title: 'Healthy', text };
}
