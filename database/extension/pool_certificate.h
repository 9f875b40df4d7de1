// Makes another node's pool prove that it belongs to this cluster.
#pragma once

#include "libpq/libpq-be.h"

// During the handshake. Returns false if that must fail.
bool demand_pool_certificate(SSL* connection);

void pool_certificate_begin_session(const Port* port);
