// Lets the router log in at its standby as a role that the pool has proved at the primary, and as no other.
#include "reads.h"

#include <openssl/hmac.h>

#include "access/xlog.h"
#include "catalog/pg_control.h"
#include "miscadmin.h"
#include "replication/walsender.h"
#include "utils/builtins.h"

#define SIGNATURE_DIGITS 64

// The signature, then the role. The key is in pg_control, which all copies share.
static char* ticket_for(const char* role, const char* database, const char* digest) {
  StringInfo text = makeStringInfo();
  const char* parts[] = {"ticket", role, database, digest};
  for (size_t i = 0; i < lengthof(parts); ++i) put_text(text, parts[i]);
  char signature[SIGNATURE_DIGITS / 2], digits[SIGNATURE_DIGITS + 1] = "";
  if (HMAC(EVP_sha256(), GetMockAuthenticationNonce(), MOCK_AUTH_NONCE_LEN, (uint8*)text->data, text->len, (uint8*)signature, NULL) == NULL)
    elog(ERROR, "the ticket cannot be signed");
  hex_encode(signature, sizeof(signature), digits);
  return psprintf("%s%s", digits, role);
}

// A session outlasts a change of its role's password.
void tickets_report(void) {
  static char reported_for[DIGEST_SIZE];
  if (strcmp(reported_for, logins_digest()) == 0) return;
  strlcpy(reported_for, logins_digest(), sizeof(reported_for));
  report('t', ticket_for(MyProcPort->user_name, MyProcPort->database_name, reported_for), NULL);
}

// pg_hba.conf lets the ticket's name in without a password. A server without the module then finds no such role.
bool tickets_admit(Port* port) {
  if (strcmp(port->user_name, FLUXPG_TICKET_ROLE) != 0) return false;
  const char* ticket = take_startup_option(port, "fluxpg.ticket");
  const size_t size = ticket == NULL ? 0 : strlen(ticket);
  char digest[DIGEST_SIZE];
  if (size <= SIGNATURE_DIGITS || size - SIGNATURE_DIGITS > strlen(port->user_name) || !RecoveryInProgress() || am_walsender ||
      !logins_digest_of_role(ticket + SIGNATURE_DIGITS, digest) ||
      timingsafe_bcmp(ticket, ticket_for(ticket + SIGNATURE_DIGITS, port->database_name, digest), SIGNATURE_DIGITS) != 0)
    ereport(FATAL, errcode(ERRCODE_INVALID_AUTHORIZATION_SPECIFICATION), errmsg("this ticket for local reads is not valid here"));
  strcpy(port->user_name, ticket + SIGNATURE_DIGITS);  // in place, because PostgreSQL has already passed the pointer on
  return true;
}
