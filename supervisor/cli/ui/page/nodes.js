// Shows the details of each node as a table.
/** @import { Cluster, Node } from './types.js' */
import { html, prose } from './dom.js';
import { amount, exactSpan, sentence, span } from './text.js';

/** @param {Node} node */
export const freeBytes = (node) => node.disk?.free_bytes ?? node.vitals?.free_bytes;

/** Empty if PostgreSQL works, or if the node does not measure it. @param {Node} node */
function faultOf({ vitals, role }) {
  if (role === 'replaced') return 'must step down';
  if (!vitals) return '';
  if (vitals.disk_full) return 'disk is full';
  if (!vitals.answers) return 'does not answer';
  if (role === 'primary') return vitals.commits ? '' : 'cannot commit';
  return vitals.streams ? '' : 'does not stream';
}

/** @param {Node} node */
export function roleOf({ state, role, row }) {
  if (state === 'suspect') return 'Suspect';
  if (state === 'up') return { primary: 'Primary', replaced: 'Old primary', standby: 'Standby', unknown: 'No role' }[role];
  if (!row || row.gossip === 'unknown') return 'Silent';
  return `${row.gossip === 'left' ? 'Stopped' : 'Down'} for ${span(row.gossip_for_seconds)}`;
}

/** The class that gives a node its colour. @param {Node} node */
export function lookOf(node) {
  if (node.state === 'down') return 'down';
  return node.state === 'suspect' || faultOf(node) ? 'ailing' : node.role;
}

/** Empty if LOCAL_READS is off there, or if it has counted nothing. @param {Node} node */
export function readsOf({ row }) {
  const trips = row?.local_reads?.round_trips;
  if (!trips || trips.share === null) return '';
  // Rounding must not claim that nothing has crossed the network.
  const percent = Math.min(Math.round(100 * trips.share), trips.primary_last_minute > 0 ? 99 : 100);
  return `${trips.primary_last_minute} trips/min, ${percent} % local`;
}

/** @param {string} title @param {string} value @param {Element | string} below */
const cell = (title, value, below) => html('td', { 'data-title': title }, value, html('small', '', below));

/** @param {Node} node */
function rowsOf(node) {
  const { row, vitals, disk } = node;
  const up = node.state !== 'down';
  const free = freeBytes(node);
  const work = vitals ? faultOf(node) || (node.role === 'primary' ? 'commits' : 'streams') : 'not measured';
  const offices = [up && row?.etcd.leader && 'leader', node.remover && 'remover'].filter(Boolean).join(', ');
  const used = disk?.bytes ? 1 - disk.free_bytes / disk.bytes : undefined;
  const remark = [sentence(row?.note ?? ''), up && sentence(row?.local_reads?.why ?? ''),
    up && !node.reached && 'It does not answer this page. Other nodes report on it.'];
  return html('tbody', lookOf(node),
    html('tr', '',
      html('th', { scope: 'row' }, html('i', 'dot'), prose(node.name), html('small', '', row?.version ? `fluxpg ${row.version}` : '')),
      cell('PostgreSQL', roleOf(node), up ? work : ''),
      cell('etcd', { voter: 'Voter', learner: 'Learner', none: 'No vote' }[row?.etcd.role ?? 'none'], offices),
      cell('Lag', typeof vitals?.lag_seconds === 'number' ? exactSpan(vitals.lag_seconds) : '–',
        typeof vitals?.lag_bytes === 'number' ? amount(vitals.lag_bytes) : ''),
      cell('To primary', up && node.role !== 'primary' && row?.primary_rtt_ms !== undefined ? `${row.primary_rtt_ms} ms` : '–',
        up ? readsOf(node) : ''),
      cell('Disk free', free === undefined ? '–' : amount(free), used === undefined ? '' : `${Math.round(100 * used)} % used`)),
    remark.some(Boolean) && html('tr', 'remark', html('td', { colspan: 6 }, prose(remark.filter(Boolean).join(' ')))));
}

/** @param {Cluster} cluster */
export function nodeTable(cluster) {
  const titles = ['Node', 'PostgreSQL', 'etcd', 'Lag', 'To primary', 'Disk free'].map((title) => html('th', { scope: 'col' }, title));
  return [html('table', '', html('thead', '', html('tr', '', titles)), cluster.nodes.map(rowsOf))];
}
