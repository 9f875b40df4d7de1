// Signs and checks the tickets for local reads.
//
// The router never sees a client's password or key, so it cannot log in as the client. And it must
// not be able to log in as any role that it likes. So the primary signs the role, the database and
// the digest of the secret, for a session that has proved them. A ticket is that signature in
// hexadecimal digits, and then the role. It is void once the role has another password.
//
// The router logs in under a name that pg_hba.conf lets in without a password, and that no role can
// have. So a server without the module refuses the login.
#include <postgres.h>

#include <fluxpg/contract.h>
#include <openssl/hmac.h>

#include "access/xlog.h"
#include "catalog/pg_control.h"
#include "miscadmin.h"
#include "replication/walsender.h"
#include "utils/builtins.h"

#include "database/extension/common/connection.h"
#include "database/extension/pool/logins.h"
#include "database/extension/pool/reports.h"
#include "database/extension/reads/tickets.h"

#define SIGNATURE_SIZE 32
#define SIGNATURE_DIGITS 64

// The key is in pg_control, which all copies of the database share.
static char* ticket_for(const char* role, const char* database, const char* digest) {
  StringInfo text = makeStringInfo();
  put_text(text, "ticket");
  put_text(text, role);
  put_text(text, database);
  put_text(text, digest);
  char signature[SIGNATURE_SIZE];
  if (HMAC(EVP_sha256(), GetMockAuthenticationNonce(), MOCK_AUTH_NONCE_LEN, (uint8*)text->data,
           text->len, (uint8*)signature, NULL) == NULL)
    elog(ERROR, "the ticket cannot be signed");
  char digits[SIGNATURE_DIGITS + 1] = "";
  hex_encode(signature, sizeof(signature), digits);
  return psprintf("%s%s", digits, role);
}

// A session outlasts a change of its role's password, so its next client may need a new ticket.
void report_ticket(void) {
  static char reported_for[DIGEST_SIZE];
  if (strcmp(reported_for, client_digest()) == 0)
    return;
  strlcpy(reported_for, client_digest(), sizeof(reported_for));
  const char* ticket = ticket_for(MyProcPort->user_name, MyProcPort->database_name, reported_for);
  report(REPORT_TICKET, ticket, NULL);
}

static bool is_valid(const char* ticket, const char* database) {
  if (ticket == NULL || strlen(ticket) <= SIGNATURE_DIGITS)
    return false;
  const char* role = ticket + SIGNATURE_DIGITS;
  char digest[DIGEST_SIZE];
  if (strlen(role) > strlen(FLUXPG_TICKET_ROLE) || !digest_of_role(role, digest))
    return false;
  const char* expected = ticket_for(role, database, digest);
  return timingsafe_bcmp(ticket, expected, SIGNATURE_DIGITS) == 0;
}

bool admit_with_ticket(Port* port) {
  if (strcmp(port->user_name, FLUXPG_TICKET_ROLE) != 0)
    return false;
  const char* ticket = take_startup_parameter(port, STARTUP_TICKET);
  const bool only_reads = RecoveryInProgress() && !am_walsender;
  if (!only_reads || !is_valid(ticket, port->database_name))
    ereport(FATAL, errcode(ERRCODE_INVALID_AUTHORIZATION_SPECIFICATION),
            errmsg("this ticket for local reads is not valid here"));
  // In place, because PostgreSQL has already passed the pointer on.
  strlcpy(port->user_name, ticket + SIGNATURE_DIGITS, sizeof(FLUXPG_TICKET_ROLE));
  return true;
}
