// Shows the top of the page: the headline, the four answers, and what the nodes report.
/** @import { Answer, Cluster, Event, Report, Side } from './types.js' */
import { html, prose } from './dom.js';
import { isDecision } from './history.js';
import { notesOf } from './problems.js';
import { count, named, sentence, span } from './text.js';

const RECENT_MS = 86_400_000;
const QUESTIONS = /** @type {const} */ ([
  ['writes', 'Can I write?'],
  ['failures', 'How many failures do I survive?'],
  ['backup', 'How old is the backup?'],
  ['action', 'What must I do?'],
]);

/** @param {Answer} health @param {Event[]} events @param {number} now */
export function headline({ tone, word, detail }, events, now) {
  const last = events.findLast((event) => isDecision(event) && now - event.at_ms < RECENT_MS);
  return [
    html('h1', '', html('span', `pill ${tone}`, word), ' ', html('span', '', prose(detail))),
    html('p', 'quiet', last && prose(`${span((now - last.at_ms) / 1000)} ago: ${sentence(last.text.split(': ')[0])}`)),
  ];
}

/** @param {Record<(typeof QUESTIONS)[number][0], Answer>} answers */
export function tiles(answers) {
  return QUESTIONS.map(([id, question]) => html('div', { id, class: `panel tile ${answers[id].tone}` },
    html('h2', '', question), html('strong', '', answers[id].word), html('p', '', prose(answers[id].detail))));
}

/** @param {Cluster} cluster */
export function freshness({ old, nodes, ageMs }) {
  const reached = nodes.filter((node) => node.reached).length;
  const text = !old ? `Live from ${reached} of ${count(nodes.length, 'node')}` : reached > 0 ? `${span(ageMs / 1000)} old` : 'No data';
  return [html('span', old ? 'bad' : 'good', html('i', 'dot'), text)];
}

/** @param {string} tone @param {string} word @param {string} text @param {string} source */
const note = (tone, word, text, source = '') =>
  html('li', '', html('span', `pill ${tone}`, word), html('div', '', prose(text), ' ', html('span', 'quiet', prose(source))));

/** @param {Side} side @param {boolean} split @param {number} most */
function sideNotes(side, split, most) {
  const all = notesOf(side);
  const items = all.slice(0, most).map(({ kind, text, by }) =>
    note(kind === 'problem' ? 'warn' : 'plain', kind, sentence(text), by.length < side.views.length ? `– ${named(by)}` : ''));
  const title = split ? `${side.majority ? 'With the majority' : 'Without a majority'}: ${named(side.nodes)}` : 'The nodes report';
  return items.length === 0 ? [] : html('div', 'panel', html('h2', '', prose(title)), html('ul', 'notes', items),
    all.length > most && html('button', { class: 'more', 'data-more': 'notes' }, `Show more (${all.length - most})`));
}

/** @param {Cluster} cluster @param {number} most for each side */
export const notes = ({ sides }, most) => sides.flatMap((side) => sideNotes(side, sides.length > 1, most));

/** Says why the data is old. @param {Cluster} cluster @param {Report[]} reports @param {string} failure of the page's own request */
export function outage({ old, sides, ageMs }, reports, failure) {
  const reasons = failure ? [failure] : reports.map((report) => report.error).filter(Boolean);
  if (!old || (sides.length === 0 && reasons.length === 0)) return [];
  const title = sides.length > 0 ? `Everything below is ${span(ageMs / 1000)} old` : 'There is nothing to show';
  return [html('div', 'panel', html('h2', '', title), html('ul', 'notes', reasons.map((reason) => note('bad', 'silent', reason))))];
}
