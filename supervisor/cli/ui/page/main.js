// Keeps asking `fluxpgctl ui` for the state, and shows it.
/** @import { History, Lane, State } from './types.js' */
import { answersOf } from './answers.js';
import { clusterOf, OLD_AFTER_MS } from './cluster.js';
import { fill, html } from './dom.js';
import { decisionList, eventList } from './events.js';
import { graph } from './graph.js';
import { fittingRange, lanesOf } from './history.js';
import { nodeTable } from './nodes.js';
import { freshness, headline, notes, outage, tiles } from './summary.js';
import { clock, day } from './text.js';
import { rangeButtons, RANGES, timeline } from './timeline.js';

const POLL_MS = 250;
const LEAST_WIDTH = 270; // a narrower picture is scaled down

/** @type {State} */
let state = { now_ms: Date.now(), events_revision: '', reports: [] };
let receivedAt = Date.now();
let failure = '';
/** @type {History & {revision?: string, lanes: Lane[]}} */
let past = { events: [], journals: [], lanes: [] };
/** What the person has chosen. @type {{node?: string, range?: number, most: Record<string, number>}} */
const chosen = { most: { events: 8, decisions: 3, notes: 3 } };

/** A part that cannot be drawn says so, and does not stop the others. @param {string} id @param {(width: number) => Element[]} draw */
function show(id, draw) {
  const part = /** @type {HTMLElement} */ (document.getElementById(id));
  try {
    fill(part, draw(Math.max(LEAST_WIDTH, part.clientWidth)));
  } catch (error) {
    fill(part, [html('p', 'quiet', `The nodes' answers are not understood: ${error}`)]);
  }
}

function render() {
  const waited = Math.abs(Date.now() - receivedAt); // this clock also runs while a laptop sleeps
  const now = state.now_ms + waited;
  const cluster = clusterOf(state.reports, waited);
  const answers = answersOf(cluster);
  const { events } = past;
  const range = chosen.range ?? fittingRange(RANGES, events, now);
  const app = cluster.sides.at(0)?.status.app ?? '';
  document.title = [answers.health.word, app, 'fluxpg'].filter(Boolean).join(' · ');
  document.body.className = cluster.sides.length === 0 ? 'empty' : cluster.old ? 'old' : '';
  show('app', () => [html('span', '', app)]);
  show('freshness', () => [...freshness(cluster), html('time', '', `${day(now)} ${clock(now)}`)]);
  show('headline', () => headline(answers.health, events, now));
  show('answers', () => tiles(answers));
  show('outage', () => outage(cluster, state.reports, failure));
  if (cluster.sides.length === 0) return;
  show('notes', () => notes(cluster, chosen.most.notes));
  show('graph', (width) => graph(cluster, width, chosen.node));
  show('nodes', () => nodeTable(cluster));
  show('ranges', () => rangeButtons(range));
  const from = Math.max(now - range, Math.min(events.at(0)?.at_ms ?? 0, now - RANGES[0] / 2));
  const period = { from, to: now, known: cluster.old ? now - cluster.ageMs : now };
  show('timeline', (width) => timeline(past.lanes, events, period, width));
  show('decisions', () => decisionList(events, cluster, now, chosen.most.decisions));
  show('events', () => eventList(events, cluster, now, chosen.most.events));
}

/** @param {string} path */
async function get(path) {
  const response = await fetch(path, { signal: AbortSignal.timeout(OLD_AFTER_MS) }).catch(() => undefined);
  if (!response?.ok) throw new Error('`fluxpgctl ui` does not answer. Start it again: this page then continues by itself.');
  return response.json();
}

async function poll() {
  try {
    /** @type {State} */
    const next = await get('state.json');
    const cluster = clusterOf(next.reports);
    answersOf(cluster); // throws if the state is not understood, so that the last good one stays and grows old
    [state, receivedAt, failure] = [next, Date.now(), ''];
    if (past.revision !== next.events_revision) {
      /** @type {History} */
      const history = await get('events.json');
      past = { ...history, revision: next.events_revision, lanes: lanesOf(history.events, cluster) };
    }
  } catch (error) {
    failure = error instanceof Error ? error.message : String(error);
  }
  setTimeout(poll, POLL_MS);
  render();
}

/** @param {Event} event */
function choose({ target }) {
  const valueOf = (/** @type {string} */ name) => (target instanceof Element && target.closest(`[${name}]`)?.getAttribute(name)) || '';
  chosen.node = valueOf('data-node') || chosen.node;
  chosen.range = Number(valueOf('data-range')) || chosen.range;
  if (valueOf('data-more')) chosen.most[valueOf('data-more')] *= 4;
  render();
}

document.addEventListener('click', choose);
document.addEventListener('keyup', (event) => event.target instanceof SVGElement && choose(event));
document.addEventListener('visibilitychange', render); // browsers hold back the timers of a hidden tab
window.addEventListener('resize', render);
poll();
