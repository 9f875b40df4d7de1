// How module.c starts the parts that offer nothing else. It explains the three steps.
#pragma once

#include "libpq/libpq-be.h"

void own_certificate_load(void);
void process_log_load(void);

void creation_start_server(void);
void ddl_counter_start_server(void);
void drops_start_server(void);
void following_start_server(void);
void held_cursors_start_server(void);
void importing_start_server(void);
void log_names_start_server(void);
void precedence_start_server(void);
void process_log_start_server(void);
void subscriptions_start_server(void);
void tablespaces_start_server(void);
void traffic_start_server(void);
void unsafe_ddl_start_server(void);

void creation_begin_session(const Port* port);
void ddl_counter_begin_session(void);
void held_cursors_begin_session(const Port* port);
void reserve_begin_session(const Port* port);
void session_begin(Port* port);
void superusers_begin_session(const Port* port);
void traffic_begin_session(const Port* port);
