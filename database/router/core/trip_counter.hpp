// Counts the round trips of one session's clients.
#pragma once

#include <utility>

#include "database/router/core/node.hpp"
#include "database/router/core/reasons.hpp"

namespace fluxpg::router {

// `why` says why the primary has answered, and is empty if the standby has.
class TripCounter {
 public:
  TripCounter(Node& node, const std::string& database) : node_(node), database_(database) {}

  // Beside the primary, nothing crosses the network.
  bool is_on() const { return node_.lease.is_beside_standby(); }

  void count(TimePoint now, Bytes why, Bytes statement, std::uint64_t trips = 1) {
    if (is_on() && why.empty())
      node_.trips.count_local();
    else if (is_on())
      node_.trips.count_to_primary(now, {why, database_, statement}, trips);
  }

  void count_handover(TimePoint now, Bytes why, const Message& handover) {
    const bool had_client = std::exchange(has_had_client_, true);
    if (!had_client)
      count(now, reason::kNewSession, "(new session)", kTripsOfNewSession);
    if (PoolHandover(handover).kind != HANDOVER_LOGIN)
      return;
    count(now, node_.reason_of_lookup, "(look-up of the password)");
    count(now, why, "(login)");
  }

  // The session was opened for a client that is not counted.
  void skip_handover() { has_had_client_ = true; }

 private:
  // TCP, TLS and the password.
  static constexpr std::uint64_t kTripsOfNewSession = 5;

  Node& node_;
  const std::string& database_;
  bool has_had_client_ = false;
};

}  // namespace fluxpg::router
