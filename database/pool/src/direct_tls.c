// Both ends show a certificate of the cluster. PgBouncer's own TLS cannot name a protocol, by which
// the primary's HAProxy tells a pool from the other users of its port.
#include "bouncer.h"

#include <openssl/err.h>

#include "direct_tls.h"

// AS_NODE and AS_POOL of the contract, each behind its length. With the last one, that HAProxy
// leaves the handshake to PostgreSQL.
static const unsigned char protocols[] = "\006fluxpg\015fluxpg-pooled\012postgresql";

// Each session reads the files again, so new ones need no reload.
static bool load_certificates(SSL_CTX* context) {
  return SSL_CTX_load_verify_file(context, cf_server_tls_ca_file) == 1 &&
         SSL_CTX_use_certificate_file(context, cf_server_tls_cert_file, SSL_FILETYPE_PEM) == 1 &&
         SSL_CTX_use_PrivateKey_file(context, cf_server_tls_key_file, SSL_FILETYPE_PEM) == 1;
}

static bool begin_tls(SSL** made, int socket) {
  SSL_CTX* context = SSL_CTX_new(TLS_client_method());
  SSL* tls = context != NULL && load_certificates(context) ? SSL_new(context) : NULL;
  SSL_CTX_free(context);
  if (tls == NULL)
    return false;
  *made = tls;
  SSL_set_verify(tls, SSL_VERIFY_PEER, NULL);
  SSL_set_mode(tls, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  // One call of the kernel for each answer, instead of two.
  SSL_set_read_ahead(tls, 1);
  return SSL_set_fd(tls, socket) == 1 &&
         SSL_set_alpn_protos(tls, protocols, sizeof(protocols) - 1) == 0;
}

// PgBouncer would take an error that stays in OpenSSL's queue for a client's.
static const char* take_reason(void) {
  const char* reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason != NULL ? reason : "the handshake with the primary has failed";
}

const char* direct_tls_handshake(SSL** tls, int socket, short* awaited) {
  ERR_clear_error();
  if (*tls == NULL && !begin_tls(tls, socket))
    return take_reason();
  const int outcome = SSL_get_error(*tls, SSL_connect(*tls));
  if (outcome == SSL_ERROR_WANT_READ)
    *awaited = EV_READ;
  else if (outcome == SSL_ERROR_WANT_WRITE)
    *awaited = EV_WRITE;
  else if (outcome != SSL_ERROR_NONE)
    return take_reason();
  return NULL;
}

static ssize_t set_errno(SSL* tls, int result) {
  const int outcome = SSL_get_error(tls, result);
  ERR_clear_error();
  errno = outcome == SSL_ERROR_WANT_READ || outcome == SSL_ERROR_WANT_WRITE ? EAGAIN : ECONNRESET;
  return -1;
}

// Unless its buffer is full, PgBouncer next waits for the socket. So no record may stay behind.
ssize_t direct_tls_receive(SSL* tls, void* bytes, size_t size) {
  ERR_clear_error();
  size_t done = 0;
  int result;
  do {
    result = SSL_read(tls, (char*)bytes + done, (int)(size - done));
    done += result > 0 ? result : 0;
  } while (result > 0 && done < size && SSL_has_pending(tls));
  if (result <= 0)
    set_errno(tls, result);
  return done > 0 ? (ssize_t)done : -1;
}

ssize_t direct_tls_send(SSL* tls, const void* bytes, size_t size) {
  ERR_clear_error();
  const int result = SSL_write(tls, bytes, (int)size);
  return result > 0 ? result : set_errno(tls, result);
}
