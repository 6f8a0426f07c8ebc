// The table of tenants, with their use of each limit.
import { el } from '../core/dom.js';
import { address } from '../core/router.js';
import { bytes, count, NONE, number } from '../logic/format.js';
import { bar, card, table } from '../widgets/controls.js';
/** @import { Finding, Overview, TenantLimit, TenantUse } from '../core/types.js' */

const MAX_ROWS = 50;

/** @type {[TenantLimit, string, (value: number) => string][]} */
const LIMITS = [
  ['znodes', 'Znodes', number],
  ['bytes', 'Size', bytes],
  ['connections', 'Connections', number],
  ['watches', 'Watches', number],
  ['requestsPerSecond', 'Requests/s', number],
];

const COLUMNS = [
  { title: 'Tenant' },
  ...LIMITS.map(([, title]) => ({ title, width: '168px' })),
  { title: 'Refused', numeric: true, width: '90px' },
];

/** @param {Finding[]} findings @param {string} otherwise */
const tone = (findings, otherwise) =>
  findings.some(({ code }) => code.endsWith('AtLimit')) ? 'bad' : findings.length > 0 ? 'warn' : otherwise;

/** @param {TenantUse} tenant @param {Finding[]} findings Its own. */
const row = (tenant, findings) =>
  el(
    'tr.tall',
    el(
      'td',
      el('i.dot', { class: tone(findings, 'good') }),
      el(
        'a.member-id',
        { href: address('clients', '/', { filter: `tenant:${tenant.name}` }), title: 'Show its sessions' },
        tenant.name,
      ),
    ),
    LIMITS.map(([key, , format]) => {
      const { used, limit } = tenant[key];
      const colour = tone(
        findings.filter((finding) => finding.limit === key),
        'blue',
      );
      return el(
        'td.use',
        used === null ? NONE : format(used),
        el('span.muted', limit > 0 ? ` of ${format(limit)}` : ', no limit'),
        limit > 0 && bar([colour, Math.min(1, (used ?? 0) / limit)]),
      );
    }),
    el('td.numeric', { class: { faint: tenant.refused === 0 } }, number(tenant.refused)),
  );

/** @param {Overview} overview */
export function tenantsCard({ tenants, findings }) {
  const rows = tenants
    .map((tenant) => ({ tenant, own: findings.filter((finding) => finding.tenant === tenant.name) }))
    .sort((a, b) => b.own.length - a.own.length || (b.tenant.bytes.used ?? 0) - (a.tenant.bytes.used ?? 0));
  return card(
    'Tenants',
    null,
    table(
      COLUMNS,
      rows.slice(0, MAX_ROWS).map(({ tenant, own }) => row(tenant, own)),
    ),
    el(
      'footer',
      'Connections, watches and requests are those of the busiest member. Refusals count since each member started.',
      rows.length > MAX_ROWS &&
        ` The tenant command also lists the ${count(rows.length - MAX_ROWS, 'smaller tenant')}.`,
    ),
  );
}
