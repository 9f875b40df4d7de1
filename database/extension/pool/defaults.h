// Takes a session's settings back to the server's own, and applies those of a login.
#pragma once

#include "lib/stringinfo.h"
#include "nodes/pg_list.h"
#include "utils/guc_tables.h"

typedef struct config_generic Setting;

// True for the sources that belong to a client: its login, its role, its database, and SET.
bool is_of_client(GucSource source);

// False for the settings of a transaction, and for those of the module.
bool can_move(const Setting* setting);

// True for a name that no loaded library knows.
bool is_placeholder(const Setting* setting);

// True for a name that the client has made up, such as app.tenant.
bool is_name_of_client(const Setting* setting);

// The present value, or that of RESET, as a text that gives exactly this value again.
const char* value_of_setting(Setting* setting);
const char* reset_value_of_setting(Setting* setting);
// The same for the value of a SET that a later SET LOCAL hides.
const char* masked_value_of_setting(Setting* setting);

// RESET, without a check of the client's privileges.
void reset_setting(const char* name, GucAction action);

// At the start of a session, before any client's settings are applied.
void note_defaults(void);

bool is_among(const List* names, const char* name);

// `next_names` are the names of the next client's settings.
void return_to_defaults(const List* next_names);

// True if the session has served so many clients' own names that it should be replaced.
bool has_hidden_too_many(void);

// For a new client: finds out again whether the role is a superuser.
void look_up_own_role(void);

// `startup` has the names and values of the client's startup packet.
void apply_login(StringInfo startup);
