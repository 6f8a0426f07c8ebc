// Shows the server's verdict on the ensemble, with a sentence about its members.
import { count } from '../logic/format.js';
/** @import { Finding, MemberStatus, Overview } from '../core/types.js' */

const TONES = /** @type {const} */ ({ healthy: 'good', unready: 'plain', warning: 'warn', critical: 'bad' });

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
    nodes !== null && kubernetes && count(nodes, 'node'),
    // Equal host names prove that voters share a machine, but different names do not prove the opposite.
    nodes !== null && !kubernetes && nodes < members && `${nodes ? 'at most ' : ''}${count(nodes, 'host')}`,
    zones !== null && count(zones, 'zone'),
  ];
  return `Failures that it still survives: ${parts.filter(Boolean).join(', ')}`;
}

/** @param {Overview} overview @returns {{ tone: import('../widgets/controls.js').Tone, title: string, text: string }} */
export function health({ failure, members, level, title }) {
  if (failure) return { tone: TONES[level], title, text: 'No member answers.' };
  // An endpoint that has never answered may belong to no member.
  const known = members.filter((member) => member.row.id !== null);
  const serving = known.filter((member) => member.servesAnyway || isServing(member.row.status));
  const unknown = known.filter((member) => !member.asked && !member.servesAnyway);
  const leader = serving.find((member) => member.row.status?.role === 'leader')?.row;
  const text =
    `${serving.length} of ${count(known.length, 'member')} serving` +
    (unknown.length > 0 ? `, ${unknown.length} unknown` : '') +
    (leader ? ` · member ${leader.id} leads epoch ${leader.status?.epoch}` : '');
  return { tone: TONES[level], title, text };
}
