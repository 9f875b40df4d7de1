// What all sessions of the router share.
#pragma once

#include "database/router/core/lease.hpp"
#include "database/router/core/lock_holders.hpp"
#include "database/router/core/refusals.hpp"
#include "database/router/core/round_trips.hpp"

namespace fluxpg::router {

struct Node {
  Lease lease;
  LockHolders lock_holders;

  // By shape and settings. Such a read is still tried, but starts no lease.
  Refusals refused{4093};
  // By all bytes of the unit, and its settings. It would be too slow or too large for any client.
  Refusals too_costly{251};

  std::uint64_t local_reads = 0;
  std::uint64_t primary_reads = 0;
  RoundTrips trips;
  // Why the last look-up of a secret has gone to the primary; empty: it has not. Only the login
  // that follows tells whether it was for a client.
  std::string reason_of_lookup;
};

}  // namespace fluxpg::router
