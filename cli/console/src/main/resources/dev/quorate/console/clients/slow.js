// The table of slow requests, with where each one waited.
import { el } from '../core/dom.js';
import { bytes, duration } from '../logic/format.js';
import { badge, bar, clientName, legend, pathLink, sessionLink, table, timestamp } from '../widgets/controls.js';
import { blank } from '../widgets/states.js';
/** @import { Slow, SlowRequest } from '../core/types.js' */

const COLUMNS = [
  { title: 'Time', width: '92px' },
  { title: 'Client', width: '20%' },
  { title: 'Session', width: '116px' },
  { title: 'Member', numeric: true, width: '68px' },
  { title: 'Request' },
  { title: 'Sent / reply', numeric: true, width: '170px' },
  { title: 'Total', numeric: true, width: '76px' },
  { title: 'Longest wait', width: '200px' },
];

/** A slow request names no tenant, so its login stands for that. @param {Slow} result @param {string} filter */
export function matchingRequests({ slow }, filter) {
  const wanted = filter.trim().toLowerCase();
  return slow.requests.filter(({ sessionId, address, identities, path }) =>
    wanted.startsWith('tenant:')
      ? identities.some((identity) => identity.toLowerCase().replace(/^.*?:/, 'tenant:') === wanted)
      : [sessionId, address, path, ...identities].some((text) => text.toLowerCase().includes(wanted)),
  );
}

/** @param {SlowRequest} request */
function row(request) {
  const { queueMs, quorumMs, diskMs } = request;
  const totalMs = queueMs + quorumMs + diskMs;
  const longestMs = Math.max(queueMs, quorumMs, diskMs);
  const longest = longestMs === queueMs ? 'queue' : longestMs === quorumMs ? 'quorum' : 'disk';
  return el(
    'tr',
    el('td', timestamp(request.timeMs)),
    el('td', clientName(request.identities, request.address)),
    el('td', sessionLink(request.sessionId)),
    el('td.numeric', request.member),
    el('td', el('span.operation', request.operation), request.path && pathLink(request.path)),
    el(
      'td.numeric.muted',
      `${bytes(request.requestBytes)} / `,
      request.result === 'OK' ? bytes(request.replyBytes) : badge(request.result.toLowerCase(), 'warn'),
    ),
    el('td.numeric', el('b', duration(totalMs))),
    el(
      'td',
      { title: `Queue ${duration(queueMs)}, quorum ${duration(quorumMs)}, disk ${duration(diskMs)}` },
      el(
        '.row',
        bar(['blue', queueMs / totalMs], ['violet', quorumMs / totalMs], ['orange', diskMs / totalMs]),
        el('span.wait', `${longest} ${duration(longestMs)}`),
      ),
    ),
  );
}

/** @param {Slow} result @param {string} filter */
export function slowTable(result, filter) {
  const requests = matchingRequests(result, filter);
  const { thresholdMs } = result.slow;
  const rule = thresholdMs
    ? `A request is slow if it takes ${duration(thresholdMs)} or longer (quorate.slowRequestMs).`
    : 'The members record none, because quorate.slowRequestMs is 0.';
  if (requests.length === 0 && result.remarks.length > 0) {
    return blank('alert', 'Unknown', 'The members that are counted have no such request, but a member is left out.');
  }
  if (requests.length === 0) return blank('check', filter ? 'No slow request matches' : 'No slow requests', rule);
  return [
    table(COLUMNS, requests.map(row)),
    el(
      'footer',
      `${rule} Members keep one per session and second.`,
      el('.tools', legend(['blue', 'Queue on the member'], ['violet', 'Quorum'], ['orange', 'Disk'])),
    ),
  ];
}
