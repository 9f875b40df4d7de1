#include "supervisor/core/postgres/failover/phase.hpp"

#include <utility>

#include "base/check.hpp"

namespace fluxpg::supervisor::phase {

Phase finish_start(const Phase& from) {
  CHECK(is<Starting>(from));
  return Watching{};
}

Phase begin_fence(const Phase& from, bool is_new) {
  CHECK(is<Watching>(from));
  return Fencing{is_new};
}

Phase fail_fence(const Phase& from) {
  CHECK(is<Fencing>(from));
  return Watching{};
}

Phase confirm_fence(const Phase& from) {
  CHECK(is<Fencing>(from));
  return Fenced{};
}

Phase confirm_promise(const Phase& from) {
  CHECK(is<Fenced>(from));
  return Promised{};
}

Phase agree(const Phase& from, TimePoint now) {
  CHECK(is<Promised>(from));
  return Agreed{now};
}

Phase end_attempt(const Phase& from) {
  CHECK(is_attempt(from));
  return Watching{};
}

Phase begin_unfence(const Phase& from, std::string node) {
  CHECK(is<Watching>(from) || is_attempt(from));
  return Unfencing{std::move(node)};
}

Phase finish_unfence(const Phase& from) {
  CHECK(is<Unfencing>(from));
  return Watching{};
}

}  // namespace fluxpg::supervisor::phase
