// The private messages between the pool, the router of local reads and the module.
//
// They travel on a connection of PostgreSQL's protocol, between its own messages, and have the same
// frame: a type byte, a length of four bytes, and a body. No client sees them, and the pool takes
// none of them from a client.
//
//   pool or router --- handover ---> module     "serve this client from now on"
//   pool or router <--- report ----- module     "this is what the client has now"
//
// Below, numbers are in network byte order, and a text ends with a zero byte. The nodes of a
// cluster may run two releases, so a field may be added at the end of a message, but none may
// change. docs/internals/protocols/pool.md and local-reads.md explain the design.
//
// This file is C and C++, and includes nothing.
#pragma once

// ---- Startup parameters ----

// The pool asks for reports with this parameter. The router changes its value.
#define STARTUP_KEEP "fluxpg.keep"
#define KEEP_POOLED "1"
#define KEEP_ROUTED "routed"
// With this value, the router logs in at its standby to look up secrets.
#define KEEP_LOOKUPS "lookups"

// The role that looks up secrets, and asks for leases.
#define POOL_ROLE "fluxpg_pool"

// The router logs in at its standby with the text of a REPORT_TICKET.
#define STARTUP_TICKET "fluxpg.ticket"

// The session that looks up a role's secret tells its digest as the value of this parameter.
#define PARAMETER_LOGIN "fluxpg.login"

// ---- A client's state ----
//
// The state is a set of entries, each with a key and a value. Only the module understands the
// values of the entries that it reports.

// The digest of the secret that the client has proved.
#define KEY_LOGIN "login"
// The parameters of the client's startup packet. Only a login has this entry.
#define KEY_STARTUP "startup"
#define KEY_SETTINGS "settings"
// If a client has used many sequences, further entries add a blank and a number.
#define KEY_SEQUENCES "sequences"
// The client relies on data that a crash or a switchover can lose.
#define KEY_VOLATILE_DATA "volatile data"
// The rows of the cursors WITH HOLD that the client has declared on a standby, and how far it has
// read.
#define KEY_CURSORS "cursors"
#define KEY_CURSOR_POSITIONS KEY_CURSORS " positions"
// The name of a prepared statement follows. Its text begins at STATEMENT_TEXT_AT in the value.
#define KEY_STATEMENT "statement "
#define STATEMENT_TEXT_AT 5

// In a handover, an entry is its key, the size of its value in four bytes, and the value. This size
// removes the entry instead.
#define ENTRY_REMOVED 0xffffffffU

// ---- Handovers ----
//
// PostgreSQL would refuse a message of an unknown type. So a query without statements announces
// each handover, and the module reads the next message itself. Like each query, that one drops the
// session's unnamed statement.
#define PRIVATE_QUERY "-- fluxpg: "
#define HANDOVER_QUERY PRIVATE_QUERY "next client"
#define MESSAGE_HANDOVER 'h'

// The body begins with one of these letters. Four bytes follow with the number of requests whose
// answers the module must leave out, of which the announcing query is the first.
typedef enum {
  // From the pool. It adds its random id (4), its limit of pinned clients (4), and entries.
  HANDOVER_LOGIN = 'l',  // a new client, which gets the answer
  HANDOVER_MOVE = 'm',   // a client from another session; only the entries that differ
  // The same, but the session does not get the statements that it lacks. See "Deliveries" below.
  HANDOVER_PARTIAL_MOVE = 'p',
  HANDOVER_FREE = 'f',  // the client has left

  // From the router to the standby, before each unit: the number of the lease's WAL receiver (8),
  // the position to replay (8), the microseconds to wait for it (4), a time of the primary's clock
  // (8) and of CLOCK_BOOTTIME by which it had reached that (8), the primary's digests of this
  // client's settings (8) and of its own defaults (8), ReadFlags (1), and an update. A digest that
  // is not known is 0. Both programs are of one release, so this message may change.
  HANDOVER_READ = 'r',
  // From the router to the primary: the position that local reads have shown (8).
  HANDOVER_AWAIT = 'w',
  // The same, and then a CatchUpCause (1) and an update.
  HANDOVER_CATCH_UP = 'c',
} HandoverKind;

// An "update" gives one server what the client has done at the other: the size of the record of its
// open transaction (4), which is 0 for none, that record, and the entries that differ.
//
// This number is part of the digest of the defaults. Between servers with different numbers, only
// single queries are local, so no update passes.
#define PROTOCOL_OF_STATE 1

// Times of day are microseconds since 1970. The estimate of the primary's clock runs slower than
// the node's own, by as much as NTP lets the speeds of two clocks differ.
#define CLOCK_LOSES_ONE_IN 1000

typedef enum {
  READ_FORGETS_STATE = 1,    // the entries are all that the router has
  READ_LOGS_IN = 2,          // they are those of HANDOVER_LOGIN, and the client gets the answer
  READ_LACKS_ENTRIES = 4,    // the client may have entries that the router does not know
  READ_FORGETS_CACHES = 8,   // another client has moved to this session
  READ_DISCARDS_PLANS = 16,  // the client has done so at the primary
} ReadFlags;

typedef enum {
  CATCH_UP_FOR_UNIT = 'u',     // the client's next message follows
  CATCH_UP_FOR_CANCEL = 'x',   // the same, but the client has cancelled that unit on the standby
  CATCH_UP_FOR_IDLE = 'i',     // only its transaction moves
  CATCH_UP_FOR_LOGIN = 'l',    // a new client has logged in at the standby
  CATCH_UP_FOR_DISCARD = 'd',  // the client has discarded its plans there
} CatchUpCause;

// The router gives a server the unnamed statement that the other server has parsed. A Parse of this
// text goes ahead, and neither gets an answer.
#define PARSED_AGAIN PRIVATE_QUERY "again"

// The router asks the primary for a lease with this query. The name of its standby follows.
#define LEASE_QUERY PRIVATE_QUERY "lease "

// ---- Deliveries ----
//
// After a partial move, a session gets each prepared statement when it is needed. The module
// confirms each one that it takes with REPORT_PUT. It ignores one that it has had since the move,
// because the client may have dropped that meanwhile.
//
// Before a message of the protocol that names such a statement, the pool sends a Parse of this name
// and text, which gets no answer. A CopyData follows, with the pool's id (4) and entries. After an
// error, PostgreSQL skips both, together with the client's message.
#define DELIVERY_NAME "fluxpg delivery"
#define DELIVERY_TEXT PRIVATE_QUERY "statements"

// The pool does not see what SQL needs. So the module sends REPORT_NEED, and waits for this
// message. It has only entries, and none if the client has no such statement.
#define MESSAGE_STATEMENTS 'j'

// ---- Reports ----

#define MESSAGE_REPORT 'k'

// The body is one of these letters, a text, and a value. The text is empty unless it is named.
typedef enum {
  // For the pool.
  REPORT_PUT = 'p',     // the key of an entry, and its value
  REPORT_DROP = 'd',    // the key of an entry that the client no longer has
  REPORT_STATUS = 's',  // one of the texts STATUS_* below
  REPORT_END = 'x',     // the session ends, through no fault of its client
  // At its start. Only a pool of 0.6.0 reads it, and makes no partial move without it.
  REPORT_TAKES_PARTIAL = 'a',
  REPORT_NEED = 'n',  // the key of a statement, or none for all that the session lacks
  // The next client needs a handover even if it has the same state, so that caches are dropped.
  REPORT_CACHES = 'c',

  // For the router.
  REPORT_TICKET = 't',  // the ticket
  // The reason for a refusal, as "code: sentence". Then a ReadVerdict (1), a position that covers
  // what the session has shown (8), the digest of its settings (8), the number 1 (1), whether it
  // has all of its client's statements (1), and the time (8). Only a router of 0.6.0 reads that 1,
  // and sends no HANDOVER_CATCH_UP without it.
  REPORT_READ = 'r',
  // From the standby, if a unit leaves a transaction open: the milliseconds until a timeout ends
  // it, or 0 (4), whether it has locked a table (1), and its record.
  REPORT_TRANSACTION = 'o',
  REPORT_MOVED = 'm',    // the primary has that transaction now, with its locks
  REPORT_DISCARD = 'i',  // the client has discarded its plans
  // A LeaseVerdict (1), the number of the standby's WAL receiver (8), the primary's position (8),
  // its time of day in microseconds since 1970 (8), a number that changes with each reload of its
  // settings (8), and the digest of its defaults (8). After a reload that digest is 0, until the
  // router logs in again.
  REPORT_LEASE = 'l',
} ReportKind;

// What the pool may do with a session.
#define STATUS_CLEAN "clean"    // give it to any client
#define STATUS_AGED "aged"      // give it only to a client that has logged in before
#define STATUS_SPENT "spent"    // close it instead, when its client leaves or moves
#define STATUS_WORN "worn"      // close it as soon as possible
#define STATUS_PINNED "pinned"  // leave it with its client, whose state cannot move

typedef enum {
  // The primary: the next read may run on the standby. The standby: it has answered.
  READ_ALLOWED = 'y',
  // The primary: the next read must run here. The standby: it would refuse this read again.
  READ_REFUSED = 'n',
  // The standby has not replayed enough, and has taken no entries.
  READ_LATE = 'l',
} ReadVerdict;

// The reasons for a refusal that both the module and the router know.
#define REASON_PINNED "pinned: its client is pinned to a session"
#define REASON_WRITE "write: it writes or locks rows"
#define REASON_STATEMENT "statement: only the primary runs such a statement"
#define REASON_LACKS_ENTRIES "many-statements: its client has too many prepared statements"
#define REASON_ALTERED "altered: a table that its transaction has read may have been altered"
#define REASON_OTHER_DEFAULTS "other-settings: the primary has other settings, or another version"

typedef enum {
  LEASE_GRANTED = 'y',
  LEASE_OFF = 'o',        // the primary has no LOCAL_READS
  LEASE_ALONE = 'a',      // its commits wait for no standby
  LEASE_NO_STREAM = 's',  // this standby does not stream from it
  LEASE_SLOW = 'l',       // the standbys have not confirmed the lease in time
  LEASE_BARRED = 'b',     // this standby has lately delayed a commit
} LeaseVerdict;
