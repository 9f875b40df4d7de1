// Draws the nodes and their links.
/** @import { Cluster, Link, Node, Side } from './types.js' */
import { writesOn } from './answers.js';
import { html, svg } from './dom.js';
import { CARD_HEIGHT, layout } from './layout.js';
import { freeBytes, lookOf, roleOf } from './nodes.js';
import { amount, exactSpan, roundTrip, shorten } from './text.js';

/** With more nodes, only the links of the chosen node have labels. */
const FEW_NODES = 3;

/** @typedef {ReturnType<typeof layout>} Plan */

/** @param {Side} side */
function captionOf(side) {
  const { word, tone } = writesOn(side);
  const writes = word === 'Yes' ? ' · writes' : tone === 'bad' ? ' · no writes' : '';
  return `${side.majority ? 'Majority' : 'No majority'} · ${side.status.voters_live} of ${side.status.voters} voters${writes}`;
}

/** @param {Node} node @param {Plan} plan @param {boolean} chosen */
function card(node, { places, cardWidth }, chosen) {
  const { x, y } = places.get(node.name) ?? { x: 0, y: 0 };
  const lag = node.vitals?.lag_seconds;
  const free = freeBytes(node);
  const facts = [
    typeof lag === 'number' && `lag ${exactSpan(lag)}`,
    free !== undefined && `${amount(free)}${cardWidth > 160 || typeof lag !== 'number' ? ' free' : ''}`,
  ].filter(Boolean).join(' · ');
  const shift = facts ? 0 : 8;
  return svg('g', { class: `card ${lookOf(node)}`, transform: `translate(${x} ${y})`, 'data-node': node.name, tabindex: 0, role: 'button',
    'aria-pressed': String(chosen) },
  svg('title', '', node.name),
  svg('rect', { x: -cardWidth / 2, y: -CARD_HEIGHT / 2, width: cardWidth, height: CARD_HEIGHT, rx: 10 }),
  svg('text', { class: 'name', y: shift - 12 }, shorten(node.name, Math.floor(cardWidth / 8))),
  svg('text', { y: shift + 5 }, roleOf(node)),
  svg('text', { class: 'facts', y: 21 }, facts));
}

/** @param {string} text @param {string} state @param {number} x @param {number} y */
function label(text, state, x, y) {
  const width = 12 + 6.5 * text.length;
  return svg('g', { class: `label ${state}`, transform: `translate(${x} ${y})` },
    svg('rect', { x: -width / 2, y: -9, width, height: 18, rx: 9 }), svg('text', { y: 4 }, text));
}

/** @param {Link} link @param {Plan} plan @param {number} width @param {string | undefined} chosen */
function wire(link, { places, bands, cardWidth }, width, chosen) {
  const [from, to] = (link.b === chosen ? [link.b, link.a] : [link.a, link.b]).map((name) => places.get(name));
  const few = places.size <= FEW_NODES;
  if (!from || !to || (from.band !== to.band && (!few || bands.length > 2))) return [];
  const text = link.ms === undefined ? link.state : roundTrip(link.ms);
  const title = svg('title', '', `${link.a} – ${link.b}: ${text}`);
  if (few) {
    const line = svg('path', { class: `link ${link.state}`, d: `M${from.x} ${from.y}L${to.x} ${to.y}` }, title);
    return [{ line, label: label(text, link.state, (from.x + to.x) / 2, (from.y + to.y) / 2) }];
  }
  // Links leave a card on its inner edge and bend towards the middle, so that none passes behind another card.
  const middle = { x: width / 2, y: (from.y + to.y) / 2 };
  const [start, end] = [from, to].map(({ x, y }) =>
    (x === middle.x ? { x, y: y + Math.sign(middle.y - y) * CARD_HEIGHT / 2 } : { x: x + Math.sign(middle.x - x) * cardWidth / 2, y }));
  const own = link.a === chosen || link.b === chosen;
  const faint = !own && ['ok', 'unknown', 'silent'].includes(link.state);
  const d = `M${start.x} ${start.y}Q${middle.x} ${middle.y} ${end.x} ${end.y}`;
  const line = svg('path', { class: `link ${link.state}${faint ? ' faint' : ''}`, d }, title);
  const inward = Math.sign(middle.x - to.x);
  return [{ line, label: own && label(text, link.state, to.x + inward * (cardWidth / 2 - 20), to.y - CARD_HEIGHT / 2 - 3) }];
}

/** @param {Cluster} cluster @param {number} width @param {string | undefined} picked the node that the person has selected */
export function graph(cluster, width, picked) {
  const groups = cluster.sides.map((side) => ({ nodes: side.nodes, caption: captionOf(side), tone: side.majority ? 'good' : 'bad' }));
  if (cluster.down.length > 0) groups.push({ nodes: cluster.down, caption: 'Not heard by the nodes above', tone: 'plain' });
  const order = groups.map(({ nodes }) =>
    [...nodes].sort((a, b) => Number(b.role === 'primary') - Number(a.role === 'primary')).map((node) => node.name));
  const plan = layout(order, width);
  const many = cluster.nodes.length > FEW_NODES;
  const chosen = picked && plan.places.has(picked) ? picked : order.flat().at(0);
  const wires = cluster.links.flatMap((link) => wire(link, plan, width, chosen));
  const bands = plan.bands.map(({ top, height, captionY }, i) => {
    const state = i < cluster.sides.length ? 'cut' : 'silent';
    return svg('g', `band ${groups[i].tone}`,
      svg('rect', { y: top, width, height, rx: 12 }),
      svg('text', { x: width / 2, y: captionY }, groups[i].caption),
      i > 0 && (many || groups.length > 2) &&
        [svg('path', { class: `link ${state}`, d: `M0 ${top - 20}H${width}` }), label(state, state, width / 2, top - 20)]);
  });
  const picture = svg('svg', { viewBox: `0 0 ${width} ${plan.height}`, role: 'group', 'aria-label': 'The nodes and their links' },
    svg('g', '', groups.length > 1 && bands),
    svg('g', '', wires.map((each) => each.line)),
    svg('g', '', cluster.nodes.map((node) => card(node, plan, many && node.name === chosen))),
    svg('g', '', wires.map((each) => each.label)));
  return many ? [picture, html('p', 'hint', `Round trips from ${chosen}. Select a node to see its own.`)] : [picture];
}
