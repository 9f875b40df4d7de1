// Lists the events, and each failover and removal with its promises and votes.
/** @import { Cluster, Details, Event, Vote } from './types.js' */
import { html, prose } from './dom.js';
import { isDecision } from './history.js';
import { count, moment, named, sentence, span } from './text.js';

/** @type {Record<string, string>} */
const TONES = { critical: 'bad', warning: 'warn', dead: 'bad', alive: 'good', promised: 'good' };

/** @param {string} name @param {string} word @param {string} why */
const voice = (name, word, why) =>
  html('li', '', html('b', '', prose(name)), ' ', html('span', `pill ${TONES[word] ?? 'plain'}`, word), why && html('small', '', why));

/** @param {Vote} vote */
function voteOf({ name, vote, listing, reason, evidence = [] }) {
  const facts = [...evidence.map(({ kind, outcome, ms }) => `${kind}: ${outcome} (${ms} ms)`), listing !== 'unknown' && listing, reason];
  return voice(name ?? 'an unknown voter', vote, facts.filter(Boolean).join(' · '));
}

/** @param {string} kind @param {Details} details */
function grounds(kind, { promised_by: promises = [], votes = [], parts = [], needed, remover }) {
  const tally = [count(votes.length, 'vote'), needed && `${needed} needed`, remover && `counted by ${remover}`];
  return [
    promises.length > 0 && [html('h4', '', 'Promises to confirm no more commits of the old primary'),
      html('ul', 'voices', promises.map((name) => voice(name, 'promised', '')))],
    kind === 'failover' && promises.length === 0 && html('h4', '', 'No promises are recorded for this election.'),
    votes.length > 0 && [
      html('h4', '', prose(tally.filter(Boolean).join(', '))),
      html('ul', 'voices', votes.map(voteOf))],
    parts.length > 0 &&
      html('ol', 'parts', parts.map(({ name, seconds }) => html('li', '', html('small', '', name), `${seconds.toFixed(2)} s`))),
  ].flat();
}

/** @param {Pick<Event, 'kind' | 'text' | 'details'>} event @param {string} when */
function decision({ kind, text, details }, when) {
  return html('article', 'decision',
    html('h3', '', html('span', 'pill decided', kind), html('time', '', when)),
    html('p', '', prose(sentence(text))),
    details.reason && !text.includes(details.reason) && html('p', 'quiet', prose(sentence(details.reason))),
    grounds(kind, details));
}

/** The latest ballot about each member's present absence. @param {Cluster} cluster */
function ballots({ sides }) {
  return sides.flatMap(({ views, nodes }) => views.flatMap(({ name, status: { ballot, members } }) => {
    const about = (/** @type {{name: string}} */ node) => node.name === ballot?.name;
    const awayFor = members.find(about)?.gossip_for_seconds ?? -1;
    if (!ballot || ballot.seconds_ago > awayFor || nodes.some(about)) return [];
    const votes = ballot.votes.map((vote) => ({ ...vote, name: members.find((member) => member.node_id === vote.node_id)?.name }));
    const text = `About ${ballot.name}: ${ballot.state}. It is still a member`;
    return decision({ kind: 'ballot', text, details: { votes, needed: ballot.needed, remover: name } }, `${span(ballot.seconds_ago)} ago`);
  }));
}

/** @param {string} list @param {number} hidden */
const more = (list, hidden) => (hidden > 0 ? [html('button', { class: 'more', 'data-more': list }, `Show earlier (${hidden})`)] : []);

/** @param {Event[]} events @param {Cluster} cluster @param {number} now @param {number} most */
export function decisionList(events, cluster, now, most) {
  const all = events.filter(isDecision).reverse();
  const cards = [
    ...all.slice(0, most).map((event) => decision(event, moment(event.at_ms, now))),
    ...more('decisions', all.length - most),
    ...ballots(cluster), // last, because each new round changes their height
  ];
  return cards.length > 0 ? cards : [html('p', 'quiet', 'None is recorded.')];
}

/** @param {Event[]} events @param {Cluster} cluster @param {number} now @param {number} most */
export function eventList(events, cluster, now, most) {
  if (events.length === 0) return [html('p', 'quiet', 'None is recorded.')];
  const items = events.slice(-most).reverse().map(({ at_ms, kind, level, text, seen_by }) => {
    // In a partition, each side has its own truth.
    const oneSided = ['dead', 'alive', 'health', 'problem'].includes(kind) && 2 * seen_by.length <= cluster.nodes.length;
    return html('li', TONES[level] ?? 'plain', html('time', '', moment(at_ms, now)), html('i', 'dot'),
      html('div', '', prose(text), oneSided && html('small', '', prose(`seen by ${named(seen_by.map((name) => ({ name })))}`))));
  });
  return [html('ol', 'events', items), ...more('events', events.length - most)];
}
