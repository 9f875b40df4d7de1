// The shapes of the page's data. Optional fields are missing while a node has nothing to say in them.

/**
 * /state.json, with each node's `status --json` and `matrix --json`.
 * @typedef {{now_ms: number, events_revision: string, reports: Report[]}} State
 * @typedef {{name: string, age_ms: number, error: string, status: Status | null, matrix: Matrix | null}} Report
 * @typedef {{links: {from: string, to: string, state: string, rtt_ms: number | null}[]}} Matrix
 * @typedef {{free_bytes: number, bytes: number}} Volume
 * @typedef {{name?: string, node_id?: string, vote: string, listing?: string, reason?: string, evidence?: Evidence[]}} Vote
 * @typedef {{kind: string, outcome: string, ms: number}} Evidence
 */

/**
 * @typedef {object} Status
 * @property {string} app
 * @property {string} health
 * @property {string | null} cluster_id
 * @property {string | null} remover
 * @property {number} voters
 * @property {number} voters_live
 * @property {number} failures_survivable
 * @property {string} evictions
 * @property {Member[]} members
 * @property {{code: string, node: string | null, subject?: string, severity: string, text: string}[]} conditions
 * @property {{what: string, waits_for: string | null}[]} doing
 * @property {{code: string, node: string | null, text: string}[]} [suggestions]
 * @property {boolean} [writable]
 * @property {string} commits
 * @property {{newest: number, age?: number, copies: number}} [dumps]
 * @property {string | null} backups
 * @property {{newest?: number, age?: number, silent?: number, at_risk?: number}} [backup_figures]
 * @property {Volume[]} [volumes] PostgreSQL's is the first
 * @property {{name: string, state: string, needed: number, detail: string, seconds_ago: number, votes: Vote[]} | null} ballot
 */

/**
 * @typedef {object} Member
 * @property {string | null} node_id
 * @property {string} name
 * @property {string} gossip
 * @property {number} gossip_for_seconds
 * @property {{role: 'voter' | 'learner' | 'none', leader: boolean}} etcd
 * @property {string} postgres
 * @property {string} version
 * @property {string} note
 * @property {number} [primary_rtt_ms]
 * @property {{local: number, primary: number, share: number | null, why: string,
 *   round_trips: {share: number | null, primary_last_minute: number}}} [local_reads]
 * @property {Vitals} [vitals]
 */

/**
 * @typedef {object} Vitals
 * @property {boolean} answers
 * @property {boolean} commits
 * @property {boolean} streams
 * @property {number | null} lag_bytes
 * @property {number | null} lag_seconds
 * @property {number} free_bytes
 * @property {boolean} disk_full
 */

/**
 * /events.json, which is `events --json`.
 * @typedef {{events: Event[], journals: {node: string}[]}} History
 * @typedef {{at_ms: number, kind: string, level: string, node: string | null, text: string, seen_by: string[], details: Details}} Event
 * @typedef {{from?: string, seconds?: number, promised_by?: string[], parts?: {name: string, seconds: number}[]}} Takeover
 * @typedef {{votes?: Vote[], needed?: number, remover?: string, outcome?: string}} Verdict
 * @typedef {Takeover & Verdict & {reason?: string, health?: string, writable?: boolean}} Details
 */

/**
 * What the page makes of them.
 * @typedef {{old: boolean, ageMs: number, sides: Side[], nodes: Node[], down: Node[], links: Link[]}} Cluster
 * @typedef {Report & {status: Status}} View
 * @typedef {{a: string, b: string, state: 'ok' | 'suspect' | 'one-way' | 'cut' | 'silent' | 'unknown', ms?: number}} Link
 * @typedef {{kind: 'problem' | 'warning' | 'now' | 'tip', text: string, key: string, by: View[]}} Note
 * @typedef {'good' | 'warn' | 'bad' | 'plain'} Tone
 * @typedef {{tone: Tone, word: string, detail: string}} Answer
 * @typedef {{name: string, stretches: {from: number, state: string}[]}} Lane A stretch lasts until the next. State '': nothing is known.
 */

/**
 * Nodes that hear each other.
 * @typedef {object} Side
 * @property {View[]} views the best informed first
 * @property {Status} status of the first view
 * @property {boolean} majority
 * @property {string} [primary]
 * @property {Node[]} nodes
 */

/**
 * @typedef {object} Node
 * @property {string} name
 * @property {'up' | 'suspect' | 'down'} state
 * @property {'primary' | 'replaced' | 'standby' | 'unknown'} role
 * @property {Member} [row]
 * @property {Vitals} [vitals]
 * @property {Volume} [disk]
 * @property {boolean} remover
 * @property {boolean} reached it answers `fluxpgctl ui` itself
 */

export {};
