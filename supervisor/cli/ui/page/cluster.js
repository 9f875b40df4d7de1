// Combines the answers of all nodes into one picture: the sides of a partition, the nodes and their links. It does no I/O.
/** @import { Cluster, Link, Member, Node, Report, Side, Status, View } from './types.js' */

/** An answer is old after this time. `fluxpgctl ui` asks several times within it. */
export const OLD_AFTER_MS = 3000;
const MISSED_ROUND_MS = 900;

/** @param {Member | undefined} member */
const isLive = (member) => member?.gossip === 'alive' || member?.gossip === 'suspect';

/** A node that lost its disk has two rows with one name. @param {Status | null | undefined} status @param {string} name */
function rowOf(status, name) {
  const rows = status?.members.filter((member) => member.name === name) ?? [];
  return rows.find(isLive) ?? rows.at(0);
}

/** @param {View} view @param {string} name */
const hears = (view, name) => isLive(rowOf(view.status, name));

/** @param {Status} status */
const hasMajority = (status) => status.voters > 0 && status.health !== 'majority_lost';

/** @param {Member | undefined} member */
const isPrimary = (member) => isLive(member) && (member?.postgres === 'primary' || member?.vitals?.commits === true);

/**
 * Sorts by the first merit that differs, the highest first.
 * @template T
 * @param {T[]} items @param {(item: T) => (number | boolean)[]} merits
 */
function bestFirst(items, merits) {
  const rated = items.map((item) => ({ item, marks: merits(item).map(Number) }));
  rated.sort((a, b) => b.marks.map((mark, i) => mark - a.marks[i]).find(Boolean) ?? 0);
  return rated.map(({ item }) => item);
}

/** Two nodes are on one side if they hear each other, directly or through others. @param {View[]} views */
function connectedGroups(views) {
  /** @type {View[][]} */
  let groups = [];
  for (const view of views) {
    const near = groups.filter((group) =>
      group.some((other) => hears(view, other.name) && hears(other, view.name) && other.status.cluster_id === view.status.cluster_id));
    groups = [...groups.filter((group) => !near.includes(group)), [...near.flat(), view]];
  }
  return groups;
}

/** @param {View[]} group @returns {Side} */
function sideOf(group) {
  // The primary knows first whether commits work. But a node that was just cut off still believes that all is well.
  const views = bestFirst(group, (view) => [
    group.filter((other) => hears(other, view.name)).length,
    hasMajority(view.status),
    isPrimary(rowOf(view.status, view.name)),
    view.status.writable !== undefined,
  ]);
  const { status } = views[0];
  const primary = bestFirst(status.members.filter(isPrimary), (member) => [member.vitals?.commits ?? false]).at(0);
  return { views, status, majority: hasMajority(status), primary: primary?.name, nodes: [] };
}

/** The side that serves comes first. A node that has not found its cluster yet is no side of its own. @param {View[]} views */
function sidesOf(views) {
  const starting = views.filter((view) => view.status.voters === 0);
  const groups = connectedGroups(views.filter((view) => view.status.voters > 0));
  if (groups.length === 0) return starting.length === 0 ? [] : [sideOf(starting)];
  // Right after a cut, the larger side may lack an etcd leader while the smaller one has not noticed anything.
  const isLarger = (/** @type {Side} */ { views: own, status }) =>
    2 * own.filter((view) => rowOf(status, view.name)?.etcd.role === 'voter').length > status.voters;
  const sides = bestFirst(groups.map(sideOf), (side) => [isLarger(side), side.majority, side.views.length, side.status.voters_live]);
  sides[0].views.push(...starting);
  return sides;
}

/** @param {string} name @param {Side | undefined} side @param {View[]} views @returns {Node} */
function nodeOf(name, side, views) {
  const own = views.find((view) => view.name === name);
  const rows = [own, ...(side?.views ?? views)].flatMap((view) => rowOf(view?.status, name) ?? []);
  const row = rows.find(isLive) ?? rows.at(0);
  const doubted = !own && rows.some((each) => each.gossip !== 'alive');
  return {
    name,
    state: !side ? 'down' : doubted ? 'suspect' : 'up',
    role: isPrimary(row) ? 'primary' : side && row?.postgres === 'replica' ? 'standby' : 'unknown',
    row,
    vitals: side && row?.vitals,
    disk: own?.status.volumes?.at(0),
    remover: Boolean(side?.majority && row?.node_id && side.status.remover === row.node_id),
    reached: own !== undefined,
  };
}

/** @param {Node} from @param {Node} to @param {View[]} views */
function direction(from, to, views) {
  // Other nodes pass on a changed state, but not each new round trip.
  const own = views.find((view) => view.name === from.name);
  const starts = views.some((view) => view.name === to.name && view.status.voters === 0);
  if (own && !starts && rowOf(own.status, to.name) && !hears(own, to.name)) return { state: 'cut', rtt_ms: null };
  const links = (own ? [own] : views).flatMap((view) => view.matrix?.links ?? []);
  return links.find((link) => link.from === from.row?.node_id && link.to === to.row?.node_id);
}

/** @param {Node} a @param {Node} b @param {View[]} views @returns {Link} */
function linkOf(a, b, views) {
  const both = [direction(a, b, views), direction(b, a, views)];
  const any = (/** @type {string} */ state) => both.some((one) => one?.state === state);
  const ends = { a: a.name, b: b.name };
  if (a.state === 'down' || b.state === 'down') return { ...ends, state: 'silent' };
  if (any('cut') || any('refused')) return { ...ends, state: any('ok') ? 'one-way' : 'cut' };
  if (any('suspect')) return { ...ends, state: 'suspect' };
  if (any('ok')) return { ...ends, state: 'ok', ms: Math.max(...both.map((one) => one?.rtt_ms ?? 0)) };
  return { ...ends, state: 'unknown' };
}

/**
 * @param {Report[]} reports
 * @param {number} waitedMs since `fluxpgctl ui` sent them
 * @returns {Cluster} If no node answers now, the last known picture, marked as old.
 */
export function clusterOf(reports, waitedMs = 0) {
  const known = /** @type {View[]} */ (reports.filter((report) => report.status));
  const youngest = Math.min(...known.map((view) => view.age_ms));
  // The last answer of a node that has just died is still young. It must not look like the other side of a partition.
  const outdated = (/** @type {View} */ view) =>
    known.some((other) => other.age_ms + MISSED_ROUND_MS < view.age_ms && rowOf(other.status, view.name) && !hears(other, view.name));
  const answering = known.filter((view) => !view.error && view.age_ms < OLD_AFTER_MS && !outdated(view));
  const views = answering.length > 0 ? answering : known.filter((view) => view.age_ms < youngest + OLD_AFTER_MS);
  const sides = sidesOf(views);
  // A minority does not learn that a member was removed.
  const members = sides.flatMap((side, i) =>
    side.status.members.filter((member) => i === 0 || !sides[0].majority || isLive(member)));
  const names = [...new Set([...members, ...views].map(({ name }) => name))].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const nodes = names.map((name) => {
    const side = sides.find((each) => each.views.some((view) => view.name === name)) ??
      sides.find((each) => each.views.some((view) => hears(view, name)));
    const node = nodeOf(name, side, sides.flatMap((each) => each.views));
    // A primary learns only after seconds that the majority has elected another.
    const elected = sides[0].majority && sides[0].status.cluster_id === side?.status.cluster_id && sides[0].primary;
    if (node.role === 'primary' && side !== sides[0] && elected && elected !== name) node.role = 'replaced';
    side?.nodes.push(node);
    return node;
  });
  return {
    old: answering.length === 0 || youngest + waitedMs >= OLD_AFTER_MS,
    ageMs: youngest + waitedMs,
    sides,
    nodes,
    down: nodes.filter((node) => node.state === 'down'),
    links: nodes.flatMap((a, i) => nodes.slice(i + 1).map((b) => linkOf(a, b, views))),
  };
}
