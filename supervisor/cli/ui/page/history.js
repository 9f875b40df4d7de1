// Reads the past from the merged journals: a lane for the cluster and for each node. It does no I/O.
/** @import { Cluster, Event, History, Lane } from './types.js' */

/** Both sides notice a partition within this time. */
const SAME_CUT_MS = 20_000;

/** @param {Event} event */
export const isTakeover = (event) => ['failover', 'switchover', 'primary'].includes(event.kind);

/** @param {Event} event */
export const isDecision = (event) => ['failover', 'switchover', 'removal'].includes(event.kind) || Boolean(event.details.votes?.length);

/**
 * A "dead" node that reports the death of its witness was only cut off. Of two such reports, that with more witnesses counts.
 * @param {Event} death @param {Event[]} deaths
 */
function absence(death, deaths) {
  const reverse = deaths.find((other) => Math.abs(other.at_ms - death.at_ms) < SAME_CUT_MS &&
    death.seen_by.includes(other.node ?? '') && other.seen_by.includes(death.node ?? ''));
  if (!reverse) return 'down';
  return reverse.seen_by.length > death.seen_by.length ? undefined : 'cut off';
}

/** @param {Event | undefined} event */
function healthIn(event) {
  if (event?.details.health === 'majority_lost') return 'no majority';
  return event?.details.writable === false ? 'no writes' : event?.details.health ?? '';
}

/** @param {Lane} lane @param {number} from @param {string} state */
function extend(lane, from, state) {
  if ((lane.stretches.at(-1)?.state ?? '') !== state) lane.stretches.push({ from, state });
}

/** @param {Event[]} events oldest first @param {Cluster} cluster @returns {Lane[]} the cluster's lane first */
export function lanesOf(events, cluster) {
  /** @type {Lane} */
  const whole = { name: 'Cluster', stretches: [] };
  /** @type {Map<string, Lane & {away?: string, health?: Event}>} */
  const nodes = new Map();
  const deaths = events.filter((event) => event.kind === 'dead');
  const first = events.find(isTakeover);
  let primary = first ? first.details.from : cluster.sides.at(0)?.primary;
  let demoted = false; // no event tells that the same node is the primary again
  for (const event of events) {
    for (const name of [event.node ?? [], event.seen_by, event.details.from || []].flat()) {
      const node = nodes.get(name) ?? { name, stretches: [] };
      if (event.kind === 'health' && event.seen_by.includes(name)) node.health = event;
      if (node.health === event && event.details.health === 'healthy') node.away = undefined;
      nodes.set(name, node);
    }
    const subject = nodes.get(event.node ?? '');
    if (subject && event.kind === 'dead' && subject.away !== '') subject.away = absence(event, deaths) ?? subject.away;
    if (subject && event.kind === 'removal' && subject.away && event.details.outcome === 'done') subject.away = '';
    if (subject && (isTakeover(event) || ['alive', 'start', 'join'].includes(event.kind))) subject.away = undefined;
    if (isTakeover(event)) primary = subject?.name;
    const all = [...nodes.values()];
    const present = all.filter((node) => node.away === undefined);
    const opinions = (present.length > 0 ? present : all).flatMap((node) => node.health ?? []).sort((a, b) => a.at_ms - b.at_ms);
    const health = healthIn(opinions.at(-1));
    extend(whole, event.at_ms, health);
    if (event.kind === 'replica' && event.node === primary) demoted = true;
    if (isTakeover(event) || (event.kind === 'health' && ['healthy', 'degraded'].includes(health))) demoted = false;
    for (const node of all) extend(node, event.at_ms, node.away ?? (node.name === primary && !demoted ? 'primary' : 'up'));
  }
  return [whole, ...[...nodes.values()].sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))];
}

/**
 * The shortest range that shows the latest trouble with some time before it.
 * @param {number[]} ranges @param {Event[]} events @param {number} now
 */
export function fittingRange(ranges, events, now) {
  const latest = events.findLast((event) => isDecision(event) || event.kind === 'dead') ?? events.at(0);
  return ranges.find((range) => now - (latest?.at_ms ?? now) < 0.8 * range) ?? Math.max(...ranges);
}
