// Merges what the nodes report as problems, warnings, work and suggestions. It does no I/O.
/** @import { Note, Side, Status } from './types.js' */

/** With a node or subject, a key is the same on all nodes, although each counts its own seconds. @param {Status} status */
function notesIn(status) {
  /** @type {Omit<Note, 'by'>[]} */
  const notes = status.conditions.map(({ code, node, subject, severity, text }) =>
    ({ kind: severity === 'warning' ? 'warning' : 'problem', text, key: [severity, code, node, subject || (node ? '' : text)].join() }));
  const now = (/** @type {string} */ key, text = key) => notes.push({ kind: 'now', text, key });
  for (const { what, waits_for } of status.doing) now(what, waits_for ? `${what} (waits for: ${waits_for})` : what);
  if (status.evictions !== 'enforce') now(`evictions are ${status.evictions === 'paused' ? 'paused' : 'in shadow mode'}`);
  for (const { code, node, text } of status.suggestions ?? []) notes.push({ kind: 'tip', text, key: [code, node].join() });
  return notes.map((note, at) => ({ ...note, key: `${note.key} ${notes.slice(0, at).filter(({ key }) => key === note.key).length}` }));
}

/** The first problem with one of these codes. @param {Side} side @param {string[]} codes */
export const problemOf = (side, ...codes) => side.views.flatMap((view) => view.status.conditions)
  .find((condition) => codes.includes(condition.code))?.text;

/** Each note once, with the nodes that report it. @param {Side} side @returns {Note[]} */
export function notesOf(side) {
  /** @type {Map<string, Note>} */
  const notes = new Map();
  for (const view of side.views) {
    for (const note of notesIn(view.status)) {
      const known = notes.get(note.key) ?? { ...note, by: [] };
      if (!known.by.includes(view)) known.by.push(view);
      notes.set(note.key, known);
    }
  }
  return ['problem', 'warning', 'now', 'tip'].flatMap((kind) => [...notes.values()].filter((note) => note.kind === kind));
}
