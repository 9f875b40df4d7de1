// What the router knows of its session at the primary, from the messages that it has passed on.
#pragma once

#include "database/router/core/client_state.hpp"

namespace fluxpg::router {

class PrimarySession {
 public:
  // Whose unnamed statement the session has.
  enum class Unnamed : std::uint8_t {
    kOfClient,  // the client's, or none if the client has none
    kMissing,   // none, although the client has one
    // The client's, but the router has no copy: it is too large, or an error may have left an
    // earlier one. Nothing may drop it, and no read can run without it.
    kUnknown,
  };

  // Each message in either direction must be named, in its order.
  void sent(const Message& message);
  void received(const Message& message);
  // The pool has sent a handover, which leaves out so many answers.
  void handed_over(std::int64_t muted);

  // True between two transactions, once everything is answered.
  bool is_idle() const { return owed_ == 0 && !awaits_sync_ && status_ == kNoTransaction; }

  Unnamed unnamed() const { return unnamed_; }
  // The router has dropped the unnamed statement with a query of its own, or has parsed it again.
  void set_unnamed(Unnamed unnamed) { unnamed_ = unnamed; }

 private:
  void note_ready(char status);

  // The ReadyForQuery messages that will come, the first one for the login. The number may be too
  // high, which only keeps reads at the primary.
  std::int64_t owed_ = 1;
  char status_ = 0;           // of the last one
  bool awaits_sync_ = false;  // it has got a part of a unit
  bool has_failed_ = false;   // it has sent an error, and skips all up to the Sync

  Unnamed unnamed_ = Unnamed::kOfClient;
  // An error earlier in its unit would keep the latest change of that statement from running.
  bool may_skip_change_ = false;
};

}  // namespace fluxpg::router
