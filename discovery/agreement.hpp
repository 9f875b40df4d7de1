// Tells when the backends of the Flux API agree on a value. One answer proves little, because each backend has its own database.
#pragma once

#include <optional>
#include <string>

#include "base/guard.hpp"
#include "base/time.hpp"

namespace fluxpg::discovery {

template <class Value>
class Agreement {
 public:
  // True if all answers of the last 15 s, and at least three, have had this value. They come from two backends, if two answer.
  bool confirms(TimePoint now, const std::string& backend, const Value& value) {
    if (answers_ > 0 && backend != last_backend_) backend_changed_at_ = now;
    last_backend_ = backend;
    if (answers_ == 0 || value != value_) {
      value_ = value;
      since_ = now;
      answers_ = 0;
    }
    ++answers_;
    const bool only_one_answers = !backend_changed_at_ || now - *backend_changed_at_ > kBackendIsAwaited;
    const bool has_enough_backends = only_one_answers || *backend_changed_at_ > since_;
    return (now - since_ >= kLasts && answers_ >= kAnswers && has_enough_backends) || !holds(Guard::kAnswersAgree);
  }

 private:
  static constexpr Duration kLasts = seconds(15);
  static constexpr std::size_t kAnswers = 3;
  static constexpr Duration kBackendIsAwaited = minutes(5);

  Value value_{};
  TimePoint since_{};        // the first of the answers in a row with this value
  std::size_t answers_ = 0;  // their number
  std::string last_backend_;
  std::optional<TimePoint> backend_changed_at_;
};

}  // namespace fluxpg::discovery
