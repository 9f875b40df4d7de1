// Follows the protocol just far enough to know when the primary's session is idle.
//
// Only then may a read run elsewhere. Otherwise it could overtake a statement that the client has
// sent before it, or leave that statement's transaction.
#include "database/router/core/primary_session.hpp"

#include <utility>

namespace fluxpg::router {

void PrimarySession::sent(const Message& message) {
  if (use_by(message).replaces_unnamed()) {
    const bool is_too_large = message.type == kParse && !message.is_whole();
    unnamed_ = is_too_large ? Unnamed::kUnknown : Unnamed::kOfClient;
    may_skip_change_ = awaits_sync_;
  }
  switch (message.type) {
    case kQuery:
    case kSync:
    case kFunctionCall:
      ++owed_;
      awaits_sync_ = false;
      break;
    case kParse:
    case kBind:
    case kDescribe:
    case kExecute:
    case kClose:
      awaits_sync_ = true;
      break;
    default:
      break;
  }
}

// The pool hands only a quiet session over, so nothing but the announcing query is owed.
void PrimarySession::handed_over(std::int64_t muted) {
  owed_ = 1 - muted;
}

void PrimarySession::note_ready(char status) {
  --owed_;
  status_ = status;
  if (std::exchange(has_failed_, false) && may_skip_change_)
    unnamed_ = Unnamed::kUnknown;
}

void PrimarySession::received(const Message& message) {
  if (message.type == kErrorResponse)
    has_failed_ = true;
  if (message.type == kReadyForQuery)
    note_ready(Reader(message.body()).letter());
  if (is_idle())
    may_skip_change_ = false;
}

}  // namespace fluxpg::router
