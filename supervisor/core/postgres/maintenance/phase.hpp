// The phases of a node with the maintenance lock, and the only functions that lead from one to
// another.
//
//   Starting -> Idle -> Locked -> Asked -> NodeIsDown -> Locked -> Idle
//
// A node that goes down by itself needs no Asked. A lock that expires leads to Idle, or from Asked
// to Expired. Each function ends the process if `from` is a phase that it does not lead from.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "supervisor/core/interface/work.hpp"

namespace fluxpg::supervisor::lock_phase {

// The lock has not been read yet. It may be this node's from before the daemon's start.
struct Starting {};
// The lock is free, or another node's.
struct Idle {};
// This node has the lock, and no node is down. Only in this phase does it make a move.
struct Locked {};
// Patroni has been asked to take `node` down, and has not answered.
struct Asked {
  Work work;
  std::string node;
};
// The lock is kept until `node` is back.
struct NodeIsDown {
  std::string node;
};
// The lock was lost before Patroni's answer. No other work begins until that has come.
struct Expired {
  Work work;
};
using Phase = std::variant<Starting, Idle, Locked, Asked, NodeIsDown, Expired>;

template <class... Phases>
bool is(const Phase& phase) {
  return (std::holds_alternative<Phases>(phase) || ...);
}
inline bool has_lock(const Phase& phase) {
  return is<Locked, Asked, NodeIsDown>(phase);
}
// The node that is not back yet.
std::optional<std::string> absent_node(const Phase& phase);
// The work whose move Patroni has not answered yet.
std::optional<Work> unanswered_work(const Phase& phase);

// `down`: the node that the lock names; empty: none.
Phase find_own_lock(const Phase& from, const std::string& down);
Phase miss_own_lock(const Phase& from);
Phase ask_patroni(const Phase& from, Work work, std::string node);
Phase take_answer(const Phase& from);
Phase take_down(const Phase& from, std::string node);
Phase end_absence(const Phase& from);
Phase give_lock_back(const Phase& from);

}  // namespace fluxpg::supervisor::lock_phase
