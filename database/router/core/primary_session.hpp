// The session at the primary: what the router knows of it, and what it must be told.
#pragma once

#include "database/router/core/client_state.hpp"
#include "database/router/core/lease.hpp"

namespace fluxpg::router {

class PrimarySession {
 public:
  PrimarySession(Lease& lease, ClientState& state) : lease_(lease), state_(state) {}

  Link link;
  // Sends what has arrived of a message from the pool, and before it what the session has missed.
  void send(const Message& message);
  // Sends what it has missed. The session must be idle.
  void catch_up(CatchUpCause cause);
  // Each message of the primary must be named, in its order. True if it is for the router alone.
  bool received(TimePoint now, const Message& message);

  // What the standby has done for this session's client.
  void missed_unit(bool has_changed_settings);
  void missed_login();
  void missed_discard() { has_missed_discard_ = true; }

  // True between two transactions, once everything is answered.
  bool is_idle() const { return owed_ == 0 && !awaits_sync_ && status_ == kNoTransaction; }
  bool is_in_transaction() const { return status_ != kNoTransaction; }
  // True if a message of this type makes the client wait for a further round trip.
  bool begins_round_trip(char type) const;
  // Why the present client must stay here, or empty. The second also asks what only a lease tells.
  Bytes why_it_keeps_client() const { return keeps_client_; }
  Bytes why_not_now() const;

  // Of the client's settings; 0: the standby has changed them since.
  std::uint64_t digest() const { return digest_; }
  const std::string& ticket() const { return ticket_; }
  const std::string& cancel_key() const { return cancel_key_; }

 private:
  // Whose unnamed statement the session has.
  enum class Unnamed : std::uint8_t {
    kOfClient,  // the client's, or none if the client has none
    kMissing,   // none, although the client has one
    // The client's until the next Sync. An error may have skipped the Parse that the router has
    // sent.
    kParsedAgain,
    // The client's, but the router has no copy: it is too large, or an error may have left an
    // earlier one. Nothing may drop it, and no read can run without it.
    kUnknown,
  };

  bool must_catch_up(const Message& message) const;
  void send_handover(const Message& message);
  void note_sent(const Message& message);
  void follow_unnamed(const Message& answer);
  void note_ready(char status);
  bool take_report(TimePoint now, const Message& message);
  void take_verdict(TimePoint now, Bytes why, Reader parts);

  Lease& lease_;
  ClientState& state_;
  std::string ticket_;
  std::string cancel_key_;

  // The ReadyForQuery messages that will come, the first one for the login. The number may be too
  // high, which only keeps reads at the primary.
  std::int64_t owed_ = 1;
  char status_ = 0;            // of the last one
  bool awaits_sync_ = false;   // it has got a part of a unit
  bool has_failed_ = false;    // it has sent an error, and skips all up to the Sync
  bool has_answered_ = false;  // since the last message that it was sent

  Unnamed unnamed_ = Unnamed::kOfClient;
  // An error earlier in its unit would keep the latest change of that statement from running.
  bool may_skip_change_ = false;
  bool is_parsing_ = false;  // the next answer is for the client's Parse of that statement
  // The ParameterDescriptions that may still come, and whether the last is for that statement.
  std::int64_t descriptions_owed_ = 0;
  bool describes_unnamed_ = false;

  // From its last REPORT_READ. Without one, it gives no leases, and takes no handover of the
  // router.
  bool has_reported_ = false;
  std::string keeps_client_;
  std::uint64_t digest_ = 0;
  // Lease::reloads() when the session last left its idle state, and the value that the client's
  // settings are sure to cover.
  std::uint64_t reloads_when_sent_ = 0;
  std::uint64_t reloads_followed_ = 0;
  // The Lease::shown_here() that it has waited for; nullopt: it has missed a unit since.
  std::optional<std::uint64_t> awaited_ = 0;
  bool has_missed_discard_ = false;
};

}  // namespace fluxpg::router
