// The TLS of a session that direct.c has opened to another node.
#pragma once

#include <openssl/ssl.h>

// Goes on with the handshake, or begins it if `*tls` is NULL. Returns why it has failed, or NULL.
// Until it is complete, `*awaited` becomes EV_READ or EV_WRITE.
const char* direct_tls_handshake(SSL** tls, int socket, short* awaited);

// Like recv() and send().
ssize_t direct_tls_receive(SSL* tls, void* bytes, size_t size);
ssize_t direct_tls_send(SSL* tls, const void* bytes, size_t size);
