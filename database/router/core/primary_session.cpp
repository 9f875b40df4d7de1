// Follows the protocol just far enough to know when the primary's session is idle.
//
// Only then may a unit run elsewhere. Otherwise it could overtake a statement that the client has
// sent before it, or leave that statement's transaction.
//
// The session misses what such a unit does. So before its next message, it waits for the commits
// that the standby has shown, and gets the client's new entries, transaction and unnamed statement.
#include "database/router/core/primary_session.hpp"

#include <utility>

#include "database/router/core/reasons.hpp"

namespace fluxpg::router {

namespace {

constexpr std::size_t kLongestText = 256;  // of a ticket or a reason

}  // namespace

// ---- To the primary ----

bool PrimarySession::must_catch_up(const Message& message) const {
  if (message.type == kTerminate || message.type == MESSAGE_HANDOVER)
    return false;
  if (!state_.transaction.empty())
    return true;
  // What the session would report before a handover belongs to the client that leaves it.
  if (!has_reported_ || !is_idle() || announces_handover(message))
    return false;
  // It would drop a statement that the router cannot give back.
  if (unnamed_ == Unnamed::kUnknown && !use_by(message).replaces_unnamed())
    return false;
  if (!awaited_ || state_.primary_is_behind())
    return true;
  return *awaited_ != lease_.shown_here();
}

void PrimarySession::catch_up(CatchUpCause cause) {
  awaited_ = lease_.shown_here();
  reloads_when_sent_ = lease_.reloads();
  unnamed_ = state_.unnamed.empty() ? Unnamed::kOfClient : Unnamed::kMissing;
  const bool has_missed_discard = std::exchange(has_missed_discard_, false);
  if (has_missed_discard) {
    constexpr std::uint64_t kNoRecord = 0;
    Writer discard = begin_handover(link.out, HANDOVER_CATCH_UP);
    discard.number(0, 8).letter(CATCH_UP_FOR_DISCARD).number(kNoRecord, 4);
  }
  if (cause == CATCH_UP_FOR_UNIT && !state_.primary_is_behind()) {
    begin_handover(link.out, HANDOVER_AWAIT).number(*awaited_, 8);
    return;
  }
  if (!state_.transaction.empty())
    status_ = kInTransaction;
  Writer handover = begin_handover(link.out, HANDOVER_CATCH_UP);
  handover.number(*awaited_, 8).letter(static_cast<char>(cause));
  state_.give_to_primary(handover);
}

// A move names only what differs from the last client's state, of which the session may lack a
// part. That part goes first, and without the entries that the move replaces, if all of it can be
// read.
void PrimarySession::send_handover(const Message& message) {
  const PoolHandover of_pool(message);
  Writer handover(link.out, MESSAGE_HANDOVER);
  handover.bytes(message.body().substr(0, message.body().size() - of_pool.entries.size()));
  if (!message.is_whole())
    state_.give_entries_to_primary(handover);
  state_.take_handover(message);
  state_.give_entries_to_primary(handover);
  handover.bytes(of_pool.entries);
  handover.leave_open(message.size - message.bytes.size());

  // The pool hands only a quiet session over, so nothing but the announcing query is owed.
  owed_ = 1 - of_pool.muted;
  // The handover's reports must reach the pool before the next answer. Otherwise the pool would
  // take them for another client's.
  if (has_reported_)
    keeps_client_ = reason::kMoved;
}

void PrimarySession::send(const Message& message) {
  if (must_catch_up(message))
    catch_up(CATCH_UP_FOR_UNIT);
  if (use_by(message).needs_unnamed() && unnamed_ == Unnamed::kMissing) {
    if (!state_.unnamed.empty())
      parse_again(link.out, state_.unnamed);
    unnamed_ = Unnamed::kParsedAgain;
  }
  if (message.type == kSync && unnamed_ == Unnamed::kParsedAgain)
    unnamed_ = Unnamed::kMissing;
  note_sent(message);
  if (message.type == MESSAGE_HANDOVER)
    send_handover(message);
  else
    link.out += message.bytes;
}

void PrimarySession::note_sent(const Message& message) {
  if (is_idle())
    reloads_when_sent_ = lease_.reloads();
  has_answered_ = false;
  const Use use = use_by(message);
  if (message.type == kDescribe && use.kind == Use::Kind::kNeeds) {
    ++descriptions_owed_;
    describes_unnamed_ = use.needs_unnamed();
  }
  if (use.replaces_unnamed()) {
    describes_unnamed_ = false;
    is_parsing_ = message.type == kParse && owed_ == 0 && !awaits_sync_;
    const bool is_too_large = message.type == kParse && !message.is_whole();
    unnamed_ = is_too_large ? Unnamed::kUnknown : Unnamed::kOfClient;
    may_skip_change_ = awaits_sync_;
    drop_front(state_.unnamed, state_.unnamed.size());
    if (message.type == kParse && message.is_whole())
      state_.unnamed = message.bytes;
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

// Messages that follow each other without an answer between them share their round trip.
bool PrimarySession::begins_round_trip(char type) const {
  const bool has_started = status_ != 0;
  if (!has_started || type == kTerminate)
    return false;
  return has_answered_ || (owed_ == 0 && !awaits_sync_);
}

// ---- What it misses ----

void PrimarySession::missed_unit(bool has_changed_settings) {
  awaited_.reset();
  if (has_changed_settings)
    digest_ = 0;
}

void PrimarySession::missed_login() {
  has_missed_discard_ = false;
  keeps_client_.clear();
  reloads_followed_ = lease_.reloads();
  state_.send_to_primary_again(KEY_LOGIN);
  catch_up(CATCH_UP_FOR_LOGIN);
  // The session says nothing now. If a reload has just changed a value, it tells the client later.
  state_.send_to_primary_again(KEY_SETTINGS);
}

Bytes PrimarySession::why_not_now() const {
  if (!has_reported_)
    return reason::kNoLease;
  if (unnamed_ == Unnamed::kUnknown)
    return reason::kUnknownStatement;
  // The session follows a reload only with its next statement.
  if (reloads_followed_ != lease_.reloads())
    return reason::kReload;
  return keeps_client_;
}

// ---- From the primary ----

void PrimarySession::note_ready(char status) {
  --owed_;
  status_ = status;
  const bool has_failed = std::exchange(has_failed_, false);
  if (has_failed && may_skip_change_)
    unnamed_ = Unnamed::kUnknown;
}

void PrimarySession::follow_unnamed(const Message& answer) {
  if (answer.type == kParameterDescription) {
    --descriptions_owed_;
    if (descriptions_owed_ == 0 && describes_unnamed_)
      state_.fix_types_of_unnamed(answer.body());
  }
  // A statement whose Parse has failed must not come back.
  if (answer.type == kErrorResponse && is_parsing_)
    state_.unnamed.clear();
  if (answer.type == kErrorResponse || answer.type == kParseComplete)
    is_parsing_ = false;
  if (is_idle()) {
    may_skip_change_ = false;
    descriptions_owed_ = 0;
  }
}

bool PrimarySession::received(TimePoint now, const Message& message) {
  if (message.type == MESSAGE_REPORT)
    return take_report(now, message);
  has_answered_ = true;
  if (message.type == kBackendKeyData)
    cancel_key_ = message.body().substr(0, kKeySize);
  if (message.type == kErrorResponse)
    has_failed_ = true;
  if (message.type == kReadyForQuery)
    note_ready(Reader(message.body()).letter());
  follow_unnamed(message);
  return false;
}

void PrimarySession::take_verdict(TimePoint now, Bytes why, Reader parts) {
  has_reported_ = true;
  keeps_client_.clear();
  // A report within a statement or a transaction names no reason.
  if (parts.letter() != READ_ALLOWED)
    keeps_client_ = why.empty() ? REASON_PINNED : why.substr(0, kLongestText);
  lease_.primary_showed(parts.number(8));
  digest_ = parts.number(8);
  reloads_followed_ = reloads_when_sent_;
  parts.bytes(1);  // only a router of 0.6.0 reads it
  if (parts.number(1) != 0)
    state_.primary_has_all_statements();
  lease_.primary_told_time(now, PrimaryClock::time_of_day(parts.number(8)));
}

bool PrimarySession::take_report(TimePoint now, const Message& message) {
  Reader parts(message.body());
  const char kind = parts.letter();
  const Bytes text = parts.text();
  if (!message.is_whole()) {
    state_.lose(text);
    return false;
  }
  switch (kind) {
    case REPORT_PUT:
      state_.primary_changed({text, parts.rest()});
      return false;
    case REPORT_DROP:
      state_.primary_changed({text, std::nullopt});
      return false;
    case REPORT_TICKET:
      ticket_ = text.substr(0, kLongestText);
      return true;
    case REPORT_READ:
      take_verdict(now, text, parts);
      return true;
    case REPORT_NEED:
      // The pool's answer takes a further round trip.
      has_answered_ = true;
      return false;
    case REPORT_DISCARD:
      state_.primary_discarded_plans();
      return true;
    default:
      return kind == REPORT_MOVED;
  }
}

}  // namespace fluxpg::router
