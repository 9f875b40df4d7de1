// Draws the lanes of the past on a time axis that ends now.
/** @import { Event, Lane } from './types.js' */
import { html, svg } from './dom.js';
import { isDecision, isTakeover } from './history.js';
import { clock, day, exactSpan, moment, shorten, span } from './text.js';

const MINUTE = 60_000;
const DAY = 1440 * MINUTE;
export const RANGES = [2 * MINUTE, 15 * MINUTE, 120 * MINUTE, DAY, 7 * DAY, 90 * DAY];
const TICKS = [0.25, 0.5, 1, 2, 5, 15, 30, 60, 180, 360, 720, 1440, 2880, 10080, 20160, 43200].map((minutes) => minutes * MINUTE);
const MARKED = ['join', 'repair', 'clone', 'backup', 'restart', 'placement'];
const BAR_HEIGHT = 20;
const FLAG_HEIGHT = 22;
const LETTER_WIDTH = 6.8;
/** @type {Record<string, string>} */
const LOOKS = { healthy: 'good', degraded: 'warn', 'no writes': 'bad', 'no majority': 'lost', primary: 'primary', up: 'standby',
  down: 'gone', 'cut off': 'apart' };

/** @typedef {{from: number, to: number, known: number, x: (ms: number) => number}} Axis The lanes end at `known`. */

/** @param {Lane} lane @param {Axis} axis */
function visible({ stretches }, axis) {
  return stretches.map((stretch, i) => ({ ...stretch, to: stretches.at(i + 1)?.from ?? axis.known }))
    .filter(({ state, from, to }) => state && to > Math.max(from, axis.from));
}

/** @param {Lane} lane @param {Axis} axis */
function bars(lane, axis) {
  // Short stretches come last and have a least width, so that seconds of trouble show in a week.
  return visible(lane, axis).sort((a, b) => (b.to - b.from) - (a.to - a.from)).map(({ state, from, to }) => {
    const width = Math.max(2, axis.x(to) - axis.x(from));
    return svg('g', `bar ${LOOKS[state] ?? 'plain'}`,
      svg('title', '', `${lane.name}: ${state} from ${moment(from, axis.to)}, for ${span((to - from) / 1000)}`),
      svg('rect', { x: axis.x(from), width, height: BAR_HEIGHT, rx: 2 }),
      width > 8 + LETTER_WIDTH * state.length && svg('text', { x: axis.x(from) + 5, y: 14 }, state));
  });
}

/** @param {Axis} axis @param {number} bottom */
function ticks({ from, to, x }, bottom) {
  const step = TICKS.find((each) => x(to) - x(to - each) > 75) ?? to - from;
  const zone = new Date(to).getTimezoneOffset() * MINUTE;
  const marks = [svg('text', { class: 'end', x: x(to), y: bottom + 14 }, 'now')];
  for (let at = Math.ceil((from - zone) / step) * step + zone; x(at) < x(to) - 56; at += step) {
    if (x(at) < 28) continue;
    const text = step >= DAY ? day(at) : clock(at).slice(0, step < MINUTE ? 8 : 5);
    marks.push(svg('path', { d: `M${x(at)} ${FLAG_HEIGHT}V${bottom}` }), svg('text', { x: x(at), y: bottom + 14 }, text));
  }
  return svg('g', 'ticks', marks);
}

/** Newer flags get their label first. @param {Event[]} events @param {Axis} axis @param {number} bottom */
function flags(events, axis, bottom) {
  let free = Infinity;
  return events.filter((event) => event.at_ms >= axis.from).reverse().flatMap((event) => {
    const x = axis.x(event.at_ms);
    const title = svg('title', '', `${moment(event.at_ms, axis.to)} ${event.text}`);
    if (!isDecision(event)) {
      return MARKED.includes(event.kind) ? svg('circle', { class: 'mark', cx: x, cy: FLAG_HEIGHT - 2, r: 3 }, title) : [];
    }
    const text = event.kind + (isTakeover(event) && event.details.seconds ? ` ${exactSpan(event.details.seconds)}` : '');
    const fits = x < free;
    if (fits) free = x - LETTER_WIDTH * text.length - 16;
    return svg('g', 'flag', title, svg('path', { d: `M${x} 8V${bottom}` }), svg('circle', { cx: x, cy: 8, r: 4 }),
      fits && free > 0 && svg('text', { x: x - 8, y: 12 }, text));
  });
}

/** @param {Lane[]} lanes @param {Event[]} events @param {Omit<Axis, 'x'>} period @param {number} width */
export function timeline(lanes, events, period, width) {
  const narrow = width < 600;
  const [left, step] = narrow ? [0, BAR_HEIGHT + 22] : [160, BAR_HEIGHT + 6];
  /** @type {Axis} */
  const axis = { ...period, x: (ms) => left + (width - left) * Math.min(1, Math.max(0, (ms - period.from) / (period.to - period.from))) };
  const shown = lanes.filter((lane) => visible(lane, axis).length > 0);
  if (shown.length === 0) return [html('p', 'hint', 'No journal covers this time.')];
  const bottom = FLAG_HEIGHT + shown.length * step + 4;
  const rows = shown.map((lane, i) => svg('g', { transform: `translate(0 ${FLAG_HEIGHT + (i + 1) * step - BAR_HEIGHT})` },
    svg('text', { class: 'lane', y: narrow ? -5 : 14 }, shorten(lane.name, narrow ? 40 : 21)), bars(lane, axis)));
  const marks = MARKED.filter((kind) => events.some((event) => event.kind === kind && event.at_ms >= axis.from)).join(', ');
  const states = new Set(shown.flatMap((lane) => visible(lane, axis).map(({ state }) => state)));
  return [
    svg('svg', { viewBox: `0 0 ${width} ${bottom + 18}`, role: 'img', 'aria-label': 'The events below on a time axis' },
      ticks(axis, bottom), rows, flags(events, axis, bottom)),
    html('p', 'legend', Object.keys(LOOKS).filter((state) => states.has(state))
      .map((state) => html('span', `bar ${LOOKS[state]}`, html('i'), state)), marks && html('span', '', `● ${marks}`)),
  ];
}

/** @param {number} chosen */
export const rangeButtons = (chosen) =>
  RANGES.map((range) => html('button', { 'data-range': range, 'aria-pressed': String(range === chosen) }, span(range / 1000)));
