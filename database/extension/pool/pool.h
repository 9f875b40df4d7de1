// What the parts of a pool's session call of each other. docs/internals/protocols/pool.md describes the messages.
#pragma once

#include "../module.h"
#include "access/htup.h"
#include "fmgr.h"
#include "lib/stringinfo.h"
#include "utils/guc_tables.h"

#define REPORT_MESSAGE 'k'
#define DIGEST_SIZE 33  // of a role's secret

// The keys of a client's state.
#define KEY_SETTINGS "settings"
#define KEY_SEQUENCES "sequences"
#define KEY_STATEMENT "statement "  // its name follows

// session.c
extern bool is_kept;                                              // this is a session that a client of the pool keeps
void report_entry(const char* key, const StringInfoData* value);  // NULL: the client no longer has it
void report(char kind, const char* key, const StringInfoData* value);
const char* take_startup_option(Port* port, const char* name);
void report_status_now(void);
void end_quietly(void);
void need_transaction(void);

// texts.c
void put_text(StringInfo to, const char* text);
List* texts_from(Oid function);

// defaults.c
typedef struct config_generic Setting;
bool is_of_client(GucSource source);
bool can_move(const Setting* setting);
bool is_name_of_client(const Setting* setting);
bool has_hidden_too_many(void);
const char* text_of(Setting* setting, bool of_reset);
void note_defaults(void);
void return_to_defaults(const List* next_names);
void apply_login(StringInfo startup);

// logins.c
void logins_take_digest(const char* digest);
const char* logins_digest(void);
bool logins_digest_of_role(const char* role, char digest[DIGEST_SIZE]);

// pins.c
void pins_take_limit(uint32 pool, int32 limit);
void pins_begin_session(void);
bool is_pinned(void);
void pin_for_good(void);
void pins_before_function(Oid function, HeapTuple row);
void pins_before_statement(const Node* statement, bool defines);
void pins_after_statement(void);
void pins_review(bool waits_for_state);

// sequences.c
void answer_instead_of(Oid function, PGFunction ours);
void sequences_begin_session(void);
void sequences_forget(void);
bool sequences_report(void);
void sequences_restore(StringInfo state);

// settings.c
extern bool settings_may_differ;
void settings_report(void);
void settings_clear(void);
void settings_restore(StringInfo state);
void settings_tell_client(void);

// statements.c
extern bool statements_may_differ;
void statements_begin_session(void);
void statements_follow_parse(void);
void statements_report(void);
void statements_clear(void);
void statements_restore(const char* name, StringInfo state);

// vacating.c
void mark_session_free(bool is_free);
bool must_vacate(void);

// ../reads
extern bool is_local;  // this is a standby's session for the local reads of such a client
void primary_report(bool has_new_settings);
void primary_report_notification(void);
void primary_report_locks(void);
void reads_await_visible(XLogRecPtr shown);
bool standby_await_replay(StringInfo request);
void standby_begin_read(uint64 digest);
void standby_report(void);
