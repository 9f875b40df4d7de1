// Keeps untrusted clients from logging in as any superuser, because a superuser controls the node.
//
// pg_hba.conf can only name roles. But an import, a dump or a file of the set-up may bring further
// superusers, with passwords that were chosen for a private network.
#include <postgres.h>

#include <fluxpg/contract.h>

#include "miscadmin.h"
#include "utils/acl.h"

#include "database/extension/common/connection.h"
#include "database/extension/parts.h"

// This also runs after a wrong password, so the answer does not tell whether a guess was right.
void superusers_begin_session(const Port* port) {
  if (!is_from(port, FLUXPG_FROM_UNTRUSTED) && !is_from(port, FLUXPG_FROM_UNTRUSTED_OF_NODES))
    return;
  const Oid role = get_role_oid(port->user_name, true);
  if (OidIsValid(role) && superuser_arg(role))
    ereport(FATAL, errcode(ERRCODE_INVALID_AUTHORIZATION_SPECIFICATION),
            errmsg("an untrusted client cannot log in as a superuser"),
            errhint("Use another role, or add the client's network to TRUSTED_NETWORKS."));
}
