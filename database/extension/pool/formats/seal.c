// A seal is an HMAC. Its key is in pg_control, which all copies of the database share.
#include <postgres.h>

#include <openssl/hmac.h>

#include "access/xlog.h"
#include "catalog/pg_control.h"
#include "miscadmin.h"

#include "database/extension/pool/formats/seal.h"

#define SEAL_SIZE 32

static void make_seal(SealKind kind, const StringInfoData* state, uint8 result[SEAL_SIZE]) {
  struct {
    char secret[MOCK_AUTH_NONCE_LEN];
    Oid role;
    Oid database;
    uint32 kind;
  } key = {.role = GetAuthenticatedUserId(), .database = MyDatabaseId, .kind = kind};
  StaticAssertStmt(sizeof(key) == MOCK_AUTH_NONCE_LEN + 3 * sizeof(Oid), "the key has padding");
  memcpy(key.secret, GetMockAuthenticationNonce(), sizeof(key.secret));
  const uint8* bytes = (const uint8*)state->data;
  if (HMAC(EVP_sha256(), &key, sizeof(key), bytes, state->len, result, NULL) == NULL)
    elog(ERROR, "the settings cannot be sealed");
}

void append_seal(SealKind kind, StringInfo state) {
  uint8 seal[SEAL_SIZE];
  make_seal(kind, state, seal);
  appendBinaryStringInfo(state, seal, SEAL_SIZE);
}

void remove_seal(SealKind kind, StringInfo state) {
  state->len -= SEAL_SIZE;
  if (state->len > 0) {
    uint8 expected[SEAL_SIZE];
    make_seal(kind, state, expected);
    const char* given = state->data + state->len;
    if (timingsafe_bcmp(expected, given, SEAL_SIZE) == 0)
      return;
  }
  ereport(ERROR, errcode(ERRCODE_PROTOCOL_VIOLATION),
          errmsg("the settings of this client are not from this role and database"));
}
