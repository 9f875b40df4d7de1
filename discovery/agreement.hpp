// Tells when the backends of the Flux API agree on a value. One answer proves little, because each
// backend has its own database.
#pragma once

#include <optional>
#include <string>

#include "base/time.hpp"

namespace fluxpg::discovery {

// The latest answers in a row that have had the same value.
class EqualAnswers {
 public:
  // `is_same`: the answer has the value of the one before it.
  void add(TimePoint now, const std::string& backend, bool is_same);
  // True if they cover the last 15 s, and are at least three. They come from two backends, if two
  // answer.
  bool are_enough(TimePoint now) const;

 private:
  TimePoint since_{};
  std::size_t answers_ = 0;
  std::string last_backend_;
  std::optional<TimePoint> backend_changed_at_;
};

template <class Value>
class Agreement {
 public:
  // Takes an answer. True if enough answers in a row have had its value.
  bool confirms(TimePoint now, const std::string& backend, const Value& value) {
    answers_.add(now, backend, value == value_);
    value_ = value;
    return answers_.are_enough(now);
  }

 private:
  Value value_{};
  EqualAnswers answers_;
};

}  // namespace fluxpg::discovery
