// Writes times, sizes and names for people.

const DAY_FORMAT = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });

/** @param {number} seconds */
export function span(seconds) {
  for (const [size, unit] of /** @type {const} */ ([[86400, 'd'], [3600, 'h'], [60, 'min']])) {
    if (seconds >= 2 * size) return `${Math.floor(seconds / size)} ${unit}`;
  }
  return `${Math.max(0, Math.floor(seconds))} s`;
}

/** Like span(), with tenths for short times. @param {number} seconds */
export const exactSpan = (seconds) => (seconds > 0 && seconds < 60 ? `${seconds.toFixed(1)} s` : span(seconds));

/** @param {number} bytes */
export function amount(bytes) {
  for (const [size, unit] of /** @type {const} */ ([[1e12, 'TB'], [1e9, 'GB'], [1e6, 'MB'], [1e3, 'kB']])) {
    if (bytes >= size) return `${(bytes / size).toFixed(bytes < 10 * size ? 1 : 0)} ${unit}`;
  }
  return `${bytes} B`;
}

/** The daemons round down to milliseconds. @param {number} ms */
export const roundTrip = (ms) => (ms < 1 ? '<1 ms' : `${ms} ms`);

/** @param {number} number @param {string} noun */
export const count = (number, noun) => `${number} ${noun}${number === 1 ? '' : 's'}`;

/** Names up to three nodes, and counts more. @param {{name: string}[]} nodes */
export function named(nodes) {
  const names = nodes.map((node) => node.name);
  if (names.length > 3) return count(names.length, 'node');
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/** @param {{name: string}[]} nodes */
export const namedAre = (nodes) => `${named(nodes)} ${nodes.length === 1 ? 'is' : 'are'}`;

/** Makes a sentence of a daemon's phrase. A name at its start keeps its spelling. @param {string} phrase */
export function sentence(phrase) {
  const text = phrase.replace(/^(?!etcd|fluxpg)[a-z](?=[a-z]*:? )/, (letter) => letter.toUpperCase());
  return text === '' || /[.?!]$/.test(text) ? text : `${text}.`;
}

/** Keeps both ends, because addresses differ at the end and host names at the start. @param {string} name @param {number} most */
export function shorten(name, most) {
  const text = name.length > most ? name.replace(/^node-/, '') : name;
  return text.length > most ? `${text.slice(0, Math.floor((most - 1) / 2))}…${text.slice(-Math.ceil((most - 1) / 2))}` : text;
}

/** In the browser's time zone. @param {number} ms */
export const clock = (ms) => new Date(ms).toTimeString().slice(0, 8);

/** @param {number} ms */
export const day = (ms) => DAY_FORMAT.format(ms);

/** @param {number} ms @param {number} now */
export const moment = (ms, now) => (day(ms) === day(now) ? clock(ms) : `${day(ms)} ${clock(ms)}`);
