// The phases of a standby in a failover, and the only functions that lead from one to another.
//
//   Starting -> Watching -> Fencing -> Fenced -> Promised -> Agreed
//
// Each phase can return to Watching, through Unfencing if a fence ends. Each function ends the
// process if `from` is a phase that it does not lead from.
#pragma once

#include <string>
#include <variant>

#include "base/time.hpp"

namespace fluxpg::supervisor::phase {

// The node does not know its fences from before its last restart yet.
struct Starting {};
// No attempt to replace the primary is under way. Fences of earlier attempts may stand.
struct Watching {};
// /etc/hosts has the fence. The WAL receiver may still run.
struct Fencing {
  // false: an earlier promise rests on this fence, so it stays even if the check fails.
  bool is_new = true;
};
// PostgreSQL receives nothing from the primary. Only in this phase does the node write a promise.
struct Fenced {};
// etcd has the promise. The node waits for those of the other standbys.
struct Promised {};
// Enough standbys have promised. The node deletes the leader key.
struct Agreed {
  TimePoint since;
};
// The node takes its promise back. The fence stands until etcd has confirmed that.
struct Unfencing {
  std::string node;
};
using Phase = std::variant<Starting, Watching, Fencing, Fenced, Promised, Agreed, Unfencing>;

template <class... Phases>
bool is(const Phase& phase) {
  return (std::holds_alternative<Phases>(phase) || ...);
}
// True if the phase rests on a confirmed fence against the present holder of the leader key.
inline bool is_attempt(const Phase& phase) {
  return is<Fenced, Promised, Agreed>(phase);
}

Phase finish_start(const Phase& from);
Phase begin_fence(const Phase& from, bool is_new);
Phase fail_fence(const Phase& from);
Phase confirm_fence(const Phase& from);
Phase confirm_promise(const Phase& from);
Phase agree(const Phase& from, TimePoint now);
// The leader key has changed, the primary is no longer silent or sick, or this node's promise is
// gone. The fence stays.
Phase end_attempt(const Phase& from);
Phase begin_unfence(const Phase& from, std::string node);
// etcd has answered, with or without success.
Phase finish_unfence(const Phase& from);

}  // namespace fluxpg::supervisor::phase
