// Shows the user's own certificate to clients, and the cluster's to other nodes, which ask for this node by its name.
//
// fluxpgd writes the file (supervisor/daemon/proxy/own_certificate.cpp). Each connection reads it, so a renewal needs no reload.
#include "module.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "libpq/libpq-be.h"

#define OWN_CERTIFICATE FLUXPG_OWN_CERTIFICATE  // a line with the node's name, the key, and the chain
#define BY_ADDRESS " by-address"                // after the name: other nodes do not use it

static openssl_tls_init_hook_typ prepare_as_usual;

static bool is_node(const char* asked_for, char* first_line) {
  const bool by_address = strstr(first_line, BY_ADDRESS) != NULL;
  first_line[strcspn(first_line, " \n")] = '\0';
  return asked_for == NULL ? by_address : strcmp(asked_for, first_line) == 0;
}

// The session's process ends with what this allocates.
static int choose_certificate(SSL* connection, void* unused) {
  char first_line[300];
  FILE* file = fopen(OWN_CERTIFICATE, "re");
  if (file == NULL) return 1;
  if (fgets(first_line, sizeof(first_line), file) && !is_node(SSL_get_servername(connection, TLSEXT_NAMETYPE_host_name), first_line)) {
    EVP_PKEY* key = PEM_read_PrivateKey(file, NULL, NULL, "");
    X509* certificate = PEM_read_X509(file, NULL, NULL, "");
    STACK_OF(X509)* chain = sk_X509_new_null();
    for (X509* next; (next = PEM_read_X509(file, NULL, NULL, "")) != NULL;) sk_X509_push(chain, next);
    if (key != NULL && certificate != NULL) {
      SSL_certs_clear(connection);
      SSL_use_cert_and_key(connection, certificate, key, chain, 1);
    }
    ERR_clear_error();
  }
  fclose(file);
  return 1;
}

static void prepare(SSL_CTX* context, bool at_start) {
  prepare_as_usual(context, at_start);
  SSL_CTX_set_cert_cb(context, choose_certificate, NULL);
}

void certificate_load(void) {
  prepare_as_usual = openssl_tls_init_hook;
  openssl_tls_init_hook = prepare;
}
