// Small tools for a session's connection.
#pragma once

#include "lib/stringinfo.h"
#include "libpq/libpq-be.h"
#include "libpq/libpq.h"

// Makes a copy of the functions with which PostgreSQL sends, and lets it use the copy. The caller
// then replaces some of them, and passes each call on to `*below`.
PQcommMethods* wrap_socket(const PQcommMethods** below);

// Removes a parameter from the startup packet, where PostgreSQL would take it for a setting.
// Returns its value, or NULL if there is none.
const char* take_startup_parameter(Port* port, const char* name);

// Appends a text and its zero byte. Unlike pq_sendstring(), it ignores the client's encoding.
void put_text(StringInfo to, const char* text);

// HAProxy connects from another address for each kind of client.
bool is_from(const Port* port, const char* address);

// True for the address that only the pools have. With TLS, pool_certificate.c checks the claim.
bool is_from_pool(const Port* port);
