#include "supervisor/daemon/runtime/list_watch.hpp"

#include <utility>

#include "base/search.hpp"

namespace fluxpg::daemon {

namespace {
constexpr Duration kCompareListEvery = seconds(2);
constexpr Duration kSilenceIsToldAfter = seconds(8);
}  // namespace

ListWatch::ListWatch(const Context& context, OwnList& list, Host host)
    : context_(context),
      list_(list),
      host_(std::move(host)),
      started_(context.now().boot),
      standing_{host_.address} {
  const discovery::Clues clues = list_.clues();
  standing_.confirmed =
      clues.known_as.contains(host_.address) || contains(clues.entries, host_.address);
  list_.lookup().set_self(host_.address, clues.reached_at);
  context_.later({}, [this] { look(); });
}

bool ListWatch::take(const gossip::Bulletin& bulletin) {
  const auto call = list_.take(bulletin);
  if (!call)
    return false;
  if (!call->entries.empty())
    list_.call(members_, false);  // the caller may be a member that no list has any more
  standing_.held_for = context_.now().boot - started_;
  const bool may_move = host_.restart && context_.settings.advertise_address.empty();
  if (may_move && discovery::has_moved(standing_, list_.lookup().addresses(), *call,
                                       bulletin.from == host_.id)) {
    const auto restart = std::exchange(host_.restart, nullptr);
    restart("This node's address is now " + call->dialled);
  }
  return true;
}

void ListWatch::look() {
  context_.later(kCompareListEvery, [this] { look(); });
  const discovery::Clues clues = list_.clues();
  standing_.was_listed = standing_.was_listed || clues.listed.contains(host_.address);
  list_.lookup().set_self(host_.address, clues.reached_at);
  discovery::Addresses silent = clues.listed;
  members_.clear();
  for (const supervisor::NodeView& node : host_.view.all_nodes()) {
    if (node.endpoint.address.empty())
      continue;
    members_.insert(node.endpoint.address);
    if (node.lives())
      silent.erase(node.endpoint.address);
  }
  list_.call(silent, false);
  std::erase_if(silent_since_,
                [&silent](const auto& each) { return !silent.contains(each.first); });
  std::vector<std::string> findings = list_.lookup().problems();
  const TimePoint now = context_.now().boot;
  for (const std::string& address : silent) {
    const TimePoint since = silent_since_.try_emplace(address, now).first->second;
    if (now - since >= kSilenceIsToldAfter && !clues.reached_at.contains(address))
      findings.push_back(list_.silence_of(address));
  }
  for (const std::string& finding : findings) {
    if (!contains(findings_, finding))
      context_.log.write(Level::kWarning, finding);
  }
  findings_ = std::move(findings);
}

// A flaw of the list explains the trouble of a sick cluster, but does not harm a healthy one.
void ListWatch::describe(supervisor::NodeStatus& status) const {
  const bool is_sick = std::ranges::any_of(
      status.problems, [](const auto& problem) { return problem.code != "backups-fail"; });
  const auto severity = is_sick ? supervisor::Severity::kError : supervisor::Severity::kWarning;
  for (const std::string& finding : findings_)
    status.add({"list-flaw", "", finding, severity});
}

}  // namespace fluxpg::daemon
