#include "discovery/agreement.hpp"

namespace fluxpg::discovery {

namespace {
constexpr Duration kAgreementLasts = seconds(15);
constexpr std::size_t kAgreeingAnswers = 3;
constexpr Duration kBackendIsAwaited = minutes(5);
}  // namespace

void EqualAnswers::add(TimePoint now, const std::string& backend, bool is_same) {
  if (answers_ > 0 && backend != last_backend_)
    backend_changed_at_ = now;
  last_backend_ = backend;
  if (answers_ == 0 || !is_same) {
    since_ = now;
    answers_ = 0;
  }
  ++answers_;
}

bool EqualAnswers::are_enough(TimePoint now) const {
  const bool only_one_answers =
      !backend_changed_at_ || now - *backend_changed_at_ > kBackendIsAwaited;
  const bool has_enough_backends = only_one_answers || *backend_changed_at_ > since_;
  return now - since_ >= kAgreementLasts && answers_ >= kAgreeingAnswers && has_enough_backends;
}

}  // namespace fluxpg::discovery
