// Shows the user's own certificate to clients, and the cluster's to other nodes.
//
// Other nodes ask for this node by its name, so the name in the TLS handshake tells them apart.
// `fluxpgctl proxy` does not know that name, and asks for a fixed one.
//
// fluxpgd writes the file (supervisor/daemon/performers/proxy/own_certificate.cpp). It has a line
// with the node's name, and then the key and the chain. Each connection reads it, so a renewal
// needs no reload.
#include <postgres.h>

#include <fluxpg/contract.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include "miscadmin.h"

#include "database/extension/common/connection.h"
#include "database/extension/parts.h"
#include "database/extension/pool_certificate.h"

// After the name: other nodes use this node's address, and so ask for no name.
#define BY_ADDRESS " by-address"

static openssl_tls_init_hook_typ prepare_as_usual;

static bool is_from_node(const SSL* connection, char* first_line) {
  const char* asked_for = SSL_get_servername(connection, TLSEXT_NAMETYPE_host_name);
  if (asked_for == NULL)
    return strstr(first_line, BY_ADDRESS) != NULL;
  first_line[strcspn(first_line, " \n")] = '\0';
  return strcmp(asked_for, first_line) == 0 || strcmp(asked_for, FLUXPG_ANY_NODE) == 0;
}

// The session's process ends with what this allocates.
static void use_certificate(SSL* connection, FILE* file) {
  EVP_PKEY* key = PEM_read_PrivateKey(file, NULL, NULL, "");
  X509* certificate = PEM_read_X509(file, NULL, NULL, "");
  STACK_OF(X509)* chain = sk_X509_new_null();
  X509* issuer;
  while ((issuer = PEM_read_X509(file, NULL, NULL, "")) != NULL)
    sk_X509_push(chain, issuer);
  if (key != NULL && certificate != NULL) {
    SSL_certs_clear(connection);
    SSL_use_cert_and_key(connection, certificate, key, chain, 1);
  }
  // The end of the file has left an error, which PostgreSQL would take for its own.
  ERR_clear_error();
}

// Returns 1 to let the handshake go on.
static int choose_certificate(SSL* connection, void* unused) {
  if (is_from_pool(MyProcPort))
    return demand_pool_certificate(connection);
  FILE* file = fopen(FLUXPG_OWN_CERTIFICATE, "re");
  if (file == NULL)
    return 1;
  char first_line[300];
  if (fgets(first_line, sizeof(first_line), file) != NULL && !is_from_node(connection, first_line))
    use_certificate(connection, file);
  (void)fclose(file);
  return 1;
}

static void prepare(SSL_CTX* context, bool at_start) {
  prepare_as_usual(context, at_start);
  SSL_CTX_set_cert_cb(context, choose_certificate, NULL);
}

void own_certificate_load(void) {
  prepare_as_usual = openssl_tls_init_hook;
  openssl_tls_init_hook = prepare;
}
