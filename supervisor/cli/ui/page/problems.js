// Merges what the nodes report as problems, warnings and work. It does no I/O.
/** @import { Note, Side, Status } from './types.js' */

/** @param {Status} status @returns {Omit<Note, 'by'>[]} */
function notesIn(status) {
  const of = (/** @type {Note['kind']} */ kind) => (/** @type {string} */ text) => ({ kind, text });
  const work = (status.doing ?? []).map(({ what, waits_for }) => (waits_for ? `${what} (waits for: ${waits_for})` : what));
  if (status.evictions !== 'enforce') work.push(`evictions are ${status.evictions === 'paused' ? 'paused' : 'in shadow mode'}`);
  return [...status.problems.map(of('problem')), ...(status.warnings ?? []).map(of('warning')), ...work.map(of('now'))];
}

/** The first problem with one of these codes. @param {Side} side @param {string[]} codes */
export const problemOf = (side, ...codes) => side.views.flatMap((view) => view.status.conditions ?? [])
  .find((condition) => codes.includes(condition.code))?.text;

/** Each note once, with the nodes that report it. @param {Side} side @returns {Note[]} */
export function notesOf(side) {
  /** @type {Map<string, Note>} */
  const notes = new Map();
  for (const view of side.views) {
    for (const note of notesIn(view.status)) {
      const key = note.kind + note.text.replace(/\b[\d.]+ (ms|s|min|h)\b/g, ''); // each node counts its own seconds
      const known = notes.get(key) ?? { ...note, by: [] };
      if (!known.by.includes(view)) known.by.push(view);
      notes.set(key, known);
    }
  }
  return ['problem', 'warning', 'now'].flatMap((kind) => [...notes.values()].filter((note) => note.kind === kind));
}
