// Places the nodes of the graph: one band for each group, and in it a ring. It does no I/O.

export const CARD_HEIGHT = 64;
const MARGIN = 10;
const CAPTION_HEIGHT = 24;
const BAND_GAP = 40;

/** The first name is on top, and the others follow in pairs. @param {string[]} names */
function rowsOf(names) {
  const rows = names.length === 2 ? [] : [names.slice(0, 1)];
  for (let i = rows.length; i < names.length; i += 2) rows.push(names.slice(i, i + 2));
  return rows;
}

/** The first band has its caption on top, and the others below, away from the links. @param {string[][]} groups @param {number} width */
export function layout(groups, width) {
  const cardWidth = Math.min(172, Math.floor((width - 2 * MARGIN - 60) / 2));
  const widest = Math.min(190, (width - cardWidth) / 2 - MARGIN);
  const caption = groups.length > 1 ? CAPTION_HEIGHT : 0;
  /** @type {Map<string, {x: number, y: number, band: number}>} */
  const places = new Map();
  let next = 0;
  const bands = groups.map((names, band) => {
    const rows = rowsOf(names);
    const step = CARD_HEIGHT + (rows.length > 2 ? 36 : 72);
    const top = next;
    const height = 2 * MARGIN + caption + CARD_HEIGHT + (rows.length - 1) * step;
    rows.forEach((row, r) => {
      const reach = Math.max(cardWidth / 2 + 30, widest * Math.sqrt(Math.sin(2 * Math.PI * (r / names.length || 1 / 6))));
      const y = top + MARGIN + (band === 0 ? caption : 0) + CARD_HEIGHT / 2 + r * step;
      row.forEach((name, i) => places.set(name, { x: width / 2 + (row.length === 1 ? 0 : (2 * i - 1) * reach), y, band }));
    });
    next += height + BAND_GAP;
    return { top, height, captionY: band === 0 ? top + 22 : top + height - 12 };
  });
  return { cardWidth, places, bands, height: Math.max(0, next - BAND_GAP) };
}
