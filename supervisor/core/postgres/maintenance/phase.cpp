#include "supervisor/core/postgres/maintenance/phase.hpp"

#include <utility>

#include "base/check.hpp"

namespace fluxpg::supervisor::lock_phase {

std::optional<std::string> absent_node(const Phase& phase) {
  if (const auto* asked = std::get_if<Asked>(&phase))
    return asked->node;
  if (const auto* down = std::get_if<NodeIsDown>(&phase))
    return down->node;
  return std::nullopt;
}

std::optional<Work> unanswered_work(const Phase& phase) {
  if (const auto* asked = std::get_if<Asked>(&phase))
    return asked->work;
  if (const auto* expired = std::get_if<Expired>(&phase))
    return expired->work;
  return std::nullopt;
}

Phase find_own_lock(const Phase& from, const std::string& down) {
  CHECK(!has_lock(from));
  if (const auto work = unanswered_work(from))
    return Asked{*work, down};
  return down.empty() ? Phase(Locked{}) : NodeIsDown{down};
}

Phase miss_own_lock(const Phase& from) {
  const auto work = unanswered_work(from);
  return work ? Phase(Expired{*work}) : Idle{};
}

Phase ask_patroni(const Phase& from, Work work, std::string node) {
  CHECK(is<Locked>(from));
  return Asked{work, std::move(node)};
}

Phase take_answer(const Phase& from) {
  CHECK(unanswered_work(from).has_value());
  const auto node = absent_node(from);
  return node ? Phase(NodeIsDown{*node}) : Idle{};
}

Phase take_down(const Phase& from, std::string node) {
  CHECK(is<Locked>(from));
  return NodeIsDown{std::move(node)};
}

Phase end_absence(const Phase& from) {
  CHECK(is<NodeIsDown>(from));
  return Locked{};
}

Phase give_lock_back(const Phase& from) {
  CHECK(is<Locked>(from));
  return Idle{};
}

}  // namespace fluxpg::supervisor::lock_phase
