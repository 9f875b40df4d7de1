// While the primary's session is idle, the router looks at the pool's next unit. If the standby may
// be able to run it, the standby gets a copy, and the unit stays in the input. Then one of two
// things happens:
//
// - The standby's answer replaces the unit. What it has changed becomes the client's state.
// - The answer and its changes are dropped. The unit goes on to the primary as if nothing had
//   happened, together with the state and the transaction from before it.
#include "database/router/core/dispatcher.hpp"

#include <fluxpg/contract.h>

#include <algorithm>
#include <cassert>
#include <utility>

#include "database/router/core/reasons.hpp"
#include "database/router/core/statement.hpp"

namespace fluxpg::router {

namespace {

constexpr Duration kSyncComesWithin = milliseconds(50);
constexpr Duration kPrimaryAnswersWithin = seconds(1);
// A holder may first have to end its present read.
constexpr Duration kHoldersMoveWithin = seconds(2);

// A client loses at most a hundredth of its time with tries of a unit that is always refused.
constexpr int kRestsForEachTry = 100;
constexpr Duration kLongestRest = minutes(1);
constexpr Duration kTooCostlyFor = seconds(10);
constexpr Duration kStartsNoLeaseFor = minutes(10);
// TCP, TLS and the password.
constexpr std::uint64_t kTripsOfNewSession = 5;

bool is_login_of_daemon(const Message& handover) {
  for (Reader entries(PoolHandover(handover).entries); !entries.rest().empty();) {
    if (const Entry entry = read_entry(entries); entry.key == KEY_STARTUP && entry.value)
      return parameter_in(*entry.value, "application_name") == FLUXPG_DAEMON_SESSION;
  }
  return false;
}

// The settings end with a seal, which also depends on the role and the database.
std::uint64_t hash_of_settings(const ClientState& state) {
  constexpr std::size_t kEnough = 16;
  const Bytes settings = state.find(KEY_SETTINGS).value_or("");
  return hash_of(settings.substr(settings.size() - std::min(settings.size(), kEnough)), 1);
}

// The verdict after a move takes one round trip. A BEGIN there would cost one for each statement.
bool awaits_verdict(const Unit& unit, Bytes why) {
  return why == reason::kMoved && unit.changes_state;
}

}  // namespace

// ---- Before a unit ----

// The reason is kNoLease only if a lease would help.
Bytes Dispatcher::why_not_node(const Now& now, const Unit& unit) {
  if (const auto permit = node_.lease.permit(now.boot)) {
    permit_ = *permit;
    return {};
  }
  if (node_.lease.rests(now.boot))
    return reason::kLate;
  const Bytes kept = primary.why_it_keeps_client();
  if (!kept.empty() && !awaits_verdict(unit, kept))
    return kept;
  if (const Bytes why = node_.refused.reason_for(unit.shape, now.boot); !why.empty())
    return why;
  return reason::kNoLease;
}

Bytes Dispatcher::why_not_client(TimePoint now, const Unit& unit, Bytes messages) const {
  if (purpose_ == Purpose::kLookups)
    return {};
  if (primary.ticket().empty())
    return reason::kNewSession;
  // Just after a reload, the primary names no defaults.
  if (unit.changes_state && permit_.defaults == 0)
    return REASON_OTHER_DEFAULTS;
  if (is_daemon_)
    return reason::kProtocol;
  if (unit.kind == Unit::Kind::kLogin)
    return {};

  if (const Bytes why = primary.why_not_now(); !why.empty())
    return why;
  if (!state.find(KEY_LOGIN) || !state.find(KEY_SETTINGS))
    return REASON_LACKS_ENTRIES;
  if (const Bytes why = refusals_.reason_for(unit.shape, now); !why.empty())
    return why;
  return node_.too_costly.reason_for(hash_of(messages, unit.shape), now);
}

// Returns `why` once the unit has waited for that long.
Bytes Dispatcher::hold(TimePoint now, Duration longest, Bytes why) {
  held_until_ = std::min(held_until_, now + longest);
  return now < held_until_ ? Bytes() : why;
}

Bytes Dispatcher::try_standby(const Now& now, Bytes input) {
  if (!primary.is_idle())
    return primary.is_in_transaction() ? reason::kInTransaction : reason::kPipeline;
  if (!node_.lease.is_beside_standby())
    return reason::kNoLease;
  Unit unit = first_unit(input, state, hash_of_settings(state));
  if (unit.kind == Unit::Kind::kOther)
    return unit.reason;
  if (const Bytes why = why_not_node(now, unit); !why.empty())
    return why;

  // A client may wait for an answer before it sends its Sync.
  if (unit.kind == Unit::Kind::kIncomplete)
    return hold(now.boot, kSyncComesWithin, unit.reason);
  const Bytes messages = input.substr(0, unit.size);
  if (unit.kind == Unit::Kind::kLogin)
    change_client(handover_of_login(messages));
  const Bytes why = why_not_client(now.boot, unit, messages);
  if (awaits_verdict(unit, why)) {
    if (held_until_ == kNever)
      count_trips(now.boot, why, "(move)");
    return hold(now.boot, kPrimaryAnswersWithin, why);
  }
  if (!why.empty())
    return why;
  if (!standby.open(now.boot, database, primary.ticket()))
    return reason::kNoStandby;
  standby.run(now.boot, unit, messages, permit_, primary.digest());
  unit_ = std::move(unit);
  sent_at_ = now.boot;
  held_until_ = kNever;
  return {};
}

bool Dispatcher::awaits_lock_holders(TimePoint now, Bytes input) {
  if (node_.lock_holders.is_empty())
    return false;
  if (held_until_ == kNever) {
    const auto message = first_message(input);
    if (!message || verb_of(text_for(*message, state).value_or("")) != Verb::kLock)
      return false;
    locks_.ask_others(database);
    held_until_ = now + kHoldersMoveWithin;
  }
  return now < held_until_ && locks_.waits_for_others(database);
}

bool Dispatcher::holds_back(const Now& now, Bytes input) {
  assert(!standby.is_running());
  if (!is_for_primary_) {
    const Bytes why = try_standby(now, input);
    if (why.empty())
      return true;
    choose_primary(why);
  }
  return awaits_lock_holders(now.boot, input);
}

void Dispatcher::choose_primary(Bytes why) {
  is_for_primary_ = true;
  reason_ = why;
  if (primary.is_idle())
    lacks_only_lease_ = why == reason::kNoLease && node_.lease.is_beside_standby();
  held_until_ = kNever;
}

// ---- At the primary ----

void Dispatcher::change_client(const Message& handover) {
  is_daemon_ = is_login_of_daemon(handover);
  refusals_ = Refusals(kOwnRefusals);
  standby.before_next_client(PoolHandover(handover).kind == HANDOVER_LOGIN);
}

// Beside the primary, nothing crosses the network.
void Dispatcher::count_trips(TimePoint now, Bytes why, Bytes statement, std::uint64_t trips) {
  if (!node_.lease.is_beside_standby())
    return;
  if (why.empty())
    node_.trips.count_local();
  else
    node_.trips.count_to_primary(now, {why, database, statement}, trips);
}

void Dispatcher::count_handover(TimePoint now, Bytes why, const Message& handover) {
  if (!has_had_client_)
    count_trips(now, reason::kNewSession, "(new session)", kTripsOfNewSession);
  has_had_client_ = true;
  if (PoolHandover(handover).kind != HANDOVER_LOGIN)
    return;
  count_trips(now, node_.reason_of_lookup, "(look-up of the password)");
  count_trips(now, why, "(login)");
}

void Dispatcher::count(TimePoint now, const Message& message, Bytes input) {
  if (purpose_ == Purpose::kLookups) {
    if (primary.begins_round_trip(message.type))
      node_.reason_of_lookup = reason_;
    return;
  }
  if (is_daemon_) {
    has_had_client_ = true;  // the session was opened for a client that is not counted
    return;
  }
  if (message.type == MESSAGE_HANDOVER)
    count_handover(now, reason_, message);
  const bool runs = message.type == kQuery || message.type == kBind;
  if (runs && is_query(verb_of(text_for(message, state).value_or(""))))
    ++node_.primary_reads;
  if (node_.lease.is_beside_standby() && primary.begins_round_trip(message.type) &&
      !announces_handover(message)) {
    const std::string statement = without_values(main_statement(input, state));
    count_trips(now, reason_, statement.empty() ? Bytes("(no statement)") : statement);
  }
}

// Each commit waits for the holder of a lease. So only a read that could have been local starts
// one. Its transaction may have begun at the primary for the same lack.
void Dispatcher::start_lease_for(const Now& now, const Message& message) {
  const bool is_of_client = purpose_ == Purpose::kClients && !is_daemon_;
  if (!lacks_only_lease_ || !is_of_client)
    return;
  const Bytes text = text_for(message, state).value_or("");
  if (text.empty())
    return;
  const Verb verb = verb_of(text);
  const std::uint64_t shape = shape_of(text, hash_of_settings(state));
  if (verb > Verb::kRead || !node_.refused.reason_for(shape, now.boot).empty())
    lacks_only_lease_ = false;
  else if (is_query(verb))
    node_.lease.want(now);
}

void Dispatcher::send_to_primary(const Now& now, const Message& message, Bytes input) {
  assert(is_for_primary_);
  if (message.type == MESSAGE_HANDOVER)
    change_client(message);
  count(now.boot, message, input);
  start_lease_for(now, message);
  primary.send(message);
  // The handover shares the reason of its announcement.
  is_for_primary_ = announces_handover(message);
  held_until_ = kNever;
}

// A transaction that has moved has its locks once the primary has said anything since.
bool Dispatcher::take_from_primary(TimePoint now, const Message& message) {
  if (state.transaction.empty())
    locks_.leave();
  return primary.received(now, message);
}

// ---- After a unit on the standby ----

void Dispatcher::take_transaction(TimePoint now, Outcome& outcome) {
  if (state.transaction.empty())
    began_ = sent_at_;
  state.transaction = std::move(outcome.transaction);
  times_out_at_ = outcome.times_out_after > Duration{} ? now + outcome.times_out_after : kNever;
  if (outcome.has_locks)
    locks_.enter(database);
  else
    locks_.leave();
}

void Dispatcher::accept(const Now& now, Outcome& outcome, Bytes messages) {
  const bool logs_in = unit_.kind == Unit::Kind::kLogin;
  if (logs_in) {
    state.take_handover(handover_of_login(messages));
    state.standby_is_updated();
  }
  for (const auto& [key, value] : outcome.changes)
    state.standby_changed({key, value});
  if (unit_.unnamed)
    state.unnamed = std::move(*unit_.unnamed);
  if (unit_.describes_unnamed)
    state.fix_types_of_unnamed(outcome.types);
  take_transaction(now.boot, outcome);
  node_.lease.standby_showed(permit_, outcome.shown);
  primary.missed_unit(outcome.changes.contains(KEY_SETTINGS));
  if (outcome.has_discarded_plans)
    primary.missed_discard();

  if (logs_in) {
    primary.missed_login();
    count_handover(now.boot, {}, handover_of_login(messages));
    return;
  }
  if (purpose_ == Purpose::kLookups) {
    node_.reason_of_lookup.clear();
    return;
  }
  count_trips(now.boot, {}, {});
  node_.refused.forget(unit_.shape);
  node_.local_reads += unit_.reads;
  if (unit_.reads > 0)
    node_.lease.want(now);
}

void Dispatcher::remember(TimePoint now, const Outcome& outcome, Bytes messages) {
  using Kind = Outcome::Kind;
  if (outcome.kind == Kind::kLate)
    node_.lease.standby_was_late(now);
  const bool is_about_servers = outcome.kind == Kind::kLate || outcome.kind == Kind::kFailed ||
                                outcome.reason == REASON_OTHER_DEFAULTS ||
                                outcome.reason == REASON_ALTERED;
  if (is_about_servers || unit_.kind == Unit::Kind::kLogin)
    return;
  node_.refused.add(unit_.shape, now + kStartsNoLeaseFor, outcome.reason);
  // The same statement may work with the next value.
  if (outcome.kind == Kind::kError || unit_.reads == 0)
    return;
  const Duration rest = std::min(kRestsForEachTry * (now - sent_at_), kLongestRest);
  refusals_.add(unit_.shape, now + rest, outcome.reason);
  // The hash lacks what a transaction has set.
  if (outcome.kind == Kind::kTooCostly && state.transaction.empty())
    node_.too_costly.add(hash_of(messages, unit_.shape), now + kTooCostlyFor, outcome.reason);
}

std::size_t Dispatcher::finish(const Now& now, Outcome outcome, Bytes input, std::string& to_pool) {
  assert(unit_.size > 0 && unit_.size <= input.size());
  const Bytes messages = input.substr(0, unit_.size);
  // Without a handover, the router would not learn of a next client with the same state.
  if (outcome.needs_handover)
    Writer(to_pool, MESSAGE_REPORT).letter(REPORT_CACHES).text("");
  if (outcome.kind != Outcome::Kind::kAnswered) {
    remember(now.boot, outcome, messages);
    choose_primary(outcome.reason);
  } else if (!state.has_room_for(outcome.changes.size(), outcome.changed_bytes)) {
    choose_primary(REASON_LACKS_ENTRIES);
  } else {
    accept(now, outcome, messages);
    to_pool += outcome.answer;
    return std::exchange(unit_, {}).size;
  }
  for (const auto& [key, value] : outcome.changes) {
    state.standby_must_undo(key);
  }
  unit_ = {};
  return 0;
}

// Outside a transaction, a unit that only reads has had no effect, so it fails at its first
// message.
std::optional<std::size_t> Dispatcher::cancel(std::string& to_pool) {
  if (!standby.is_running()) {
    // The request must find the statement at the primary.
    if (held_until_ != kNever)
      held_until_ = {};
    return std::nullopt;
  }
  standby.close();
  const Unit unit = std::exchange(unit_, {});
  // No Sync would end the primary's own cancelling.
  if (unit.kind != Unit::Kind::kStatements) {
    choose_primary(reason::kCancelled);
    return std::nullopt;
  }
  const bool has_effect = unit.changes_state || !state.transaction.empty();
  if (has_effect) {
    primary.catch_up(CATCH_UP_FOR_CANCEL);
    choose_primary(reason::kCancelled);
    return 0;
  }
  Writer error(to_pool, kErrorResponse);
  error.text("SERROR").text("VERROR").text("C57014");
  error.text("Mcanceling statement due to user request").text("");
  Writer(to_pool, kReadyForQuery).letter(kNoTransaction);
  if (unit.unnamed)
    state.unnamed.clear();
  primary.missed_unit(false);
  return unit.size;
}

// ---- Between units ----

bool Dispatcher::tick(const Now& now) {
  if (standby.is_running())
    return false;
  // A standby that is promoted needs its sessions for others.
  if (node_.lease.has_lapsed(now.boot))
    standby.close();
  const bool times_out = now.boot >= times_out_at_;
  if (!state.transaction.empty() && (times_out || locks_.is_asked_to_move()))
    primary.catch_up(CATCH_UP_FOR_IDLE);
  return held_until_ != kNever;
}

bool Dispatcher::needs_ticks() const {
  return standby.link.is_open() || !state.transaction.empty() || held_until_ != kNever;
}

std::size_t Dispatcher::bytes() const {
  const std::size_t of_unit = unit_.unnamed ? unit_.unnamed->size() : 0;
  return state.bytes() + primary.link.out.size() + standby.bytes() + of_unit;
}

}  // namespace fluxpg::router
