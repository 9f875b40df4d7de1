// A pool may log in as the superuser, and hand sessions over. HAProxy passes its TLS on unopened,
// and so cannot check its certificate. PostgreSQL's own setting would ask all clients for one.
#include <postgres.h>

#include <openssl/ssl.h>

#include "libpq/libpq.h"

#include "database/extension/common/connection.h"
#include "database/extension/pool_certificate.h"

// fluxpgd writes it beside the server's certificate.
#define AUTHORITY "postgres-ca.crt"

static bool has_demanded;

// The session's process ends with what this allocates.
bool demand_pool_certificate(SSL* connection) {
  char* folder = pstrdup(ssl_cert_file);
  get_parent_directory(folder);
  X509_STORE* trusted = X509_STORE_new();
  if (trusted == NULL || X509_STORE_load_file(trusted, psprintf("%s/" AUTHORITY, folder)) != 1)
    return false;
  SSL_set0_verify_cert_store(connection, trusted);
  SSL_set_verify(connection, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, NULL);
  has_demanded = true;
  return true;
}

void pool_certificate_begin_session(const Port* port) {
  if (!is_from_pool(port) || !port->ssl_in_use)
    return;
  // Another library may have replaced the module's hook for TLS.
  if (!has_demanded)
    ereport(FATAL, errcode(ERRCODE_INVALID_AUTHORIZATION_SPECIFICATION),
            errmsg("the certificate of this pool was not checked"));
  // One call of the kernel for each statement, instead of two.
  SSL_set_read_ahead(port->ssl, 1);
}
