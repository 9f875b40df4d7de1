// Decides for each unit of one session which server gets it.
#pragma once

#include "database/router/core/node.hpp"
#include "database/router/core/primary_session.hpp"
#include "database/router/core/standby.hpp"

namespace fluxpg::router {

enum class Purpose : std::uint8_t {
  kClients,
  kLookups,  // of the secrets with which the pool checks passwords
};

// Each `input` is what the pool has sent, from the present unit or message on.
class Dispatcher {
 public:
  Dispatcher(Node& node, Purpose purpose)
      : primary(node.lease, state), node_(node), purpose_(purpose) {}

  // True if the unit runs on the standby now, or must wait. Otherwise the caller sends it on.
  bool holds_back(const Now& now, Bytes input);
  // Instead of that question.
  void choose_primary(Bytes why);
  void send_to_primary(const Now& now, const Message& message, Bytes input);
  // True if the message is for the router alone.
  bool take_from_primary(TimePoint now, const Message& message);

  // These two end the unit on the standby. Each returns how much of the input has got its answer.
  std::size_t finish(const Now& now, Outcome outcome, Bytes input, std::string& to_pool);
  // nullopt: the request to cancel must go on to the primary.
  std::optional<std::size_t> cancel(std::string& to_pool);

  // Moves an idle transaction if it is due. True if holds_back() may now answer otherwise.
  bool tick(const Now& now);
  bool needs_ticks() const;
  // When its local transaction began, or kNever.
  TimePoint transaction_began() const { return state.transaction.empty() ? kNever : began_; }
  std::size_t bytes() const;

  std::string database;
  ClientState state;
  PrimarySession primary;
  Standby standby{state};

 private:
  static constexpr std::size_t kOwnRefusals = 61;

  // Each returns why the unit must go to the primary, or an empty text.
  Bytes try_standby(const Now& now, Bytes input);
  Bytes hold(TimePoint now, Duration longest, Bytes why);
  Bytes why_not_node(const Now& now, const Unit& unit);
  Bytes why_not_client(TimePoint now, const Unit& unit, Bytes messages) const;

  bool awaits_lock_holders(TimePoint now, Bytes input);
  void accept(const Now& now, Outcome& outcome, Bytes messages);
  void remember(TimePoint now, const Outcome& outcome, Bytes messages);
  void take_transaction(TimePoint now, Outcome& outcome);
  void change_client(const Message& handover);

  void start_lease_for(const Now& now, const Message& message);
  void count(TimePoint now, const Message& message, Bytes input);
  // `why` says why the primary has answered, and is empty if the standby has.
  void count_trips(TimePoint now, Bytes why, Bytes statement, std::uint64_t trips = 1);
  void count_handover(TimePoint now, Bytes why, const Message& handover);

  Node& node_;
  const Purpose purpose_;
  bool has_had_client_ = false;

  // Of the present client.
  bool is_daemon_ = false;  // it checks the way to the primary
  Refusals refusals_{kOwnRefusals};
  // All that the primary has got since it was last idle could have been local with a lease.
  bool lacks_only_lease_ = false;

  // Of its local transaction.
  TimePoint began_{};
  TimePoint times_out_at_ = kNever;
  LockHolders::Place locks_{node_.lock_holders};

  // Of the unit at the front of the input.
  Unit unit_;
  Permit permit_;
  TimePoint sent_at_{};
  bool is_for_primary_ = false;
  std::string reason_;             // for that
  TimePoint held_until_ = kNever;  // while it is incomplete, or waits for a report
};

}  // namespace fluxpg::router
