#include "supervisor/daemon/runtime/list_watch.hpp"

#include <utility>

#include "base/search.hpp"
#include "supervisor/daemon/health/host_checks.hpp"

namespace fluxpg::runtime {

namespace {
constexpr Duration kCompareListEvery = seconds(2);
constexpr Duration kSilenceIsToldAfter = seconds(8);
constexpr Duration kKnockAtOpenPort = minutes(5);
constexpr Duration kKnockAtClosedPort = seconds(5);
constexpr int kClosedAfterKnocks = 3;  // because a restart takes a few seconds
}  // namespace

ListWatch::ListWatch(const Context& context, OwnList& list, Host host)
    : context_(context),
      list_(list),
      host_(std::move(host)),
      started_(context.now().boot),
      standing_{host_.address},
      knocking_(context.timers) {
  const discovery::Clues clues = list_.clues();
  standing_.confirmed = clues.known_as.contains(host_.address) || contains(clues.entries, host_.address);
  list_.lookup().set_self(host_.address, clues.reached_at);
  context_.later({}, [this] { look(); });
}

bool ListWatch::take(const gossip::Bulletin& bulletin) {
  const auto call = list_.take(bulletin);
  if (!call) return false;
  if (!call->entries.empty()) list_.call(members_, false);  // the caller may be a member that no list has any more
  standing_.held_for = context_.now().boot - started_;
  const bool may_move = host_.restart && context_.settings.advertise_address.empty();
  if (may_move && discovery::has_moved(standing_, list_.lookup().addresses(), *call, bulletin.from == host_.id))
    std::exchange(host_.restart, nullptr)("This node's address is now " + call->dialled);
  return true;
}

void ListWatch::look() {
  context_.later(kCompareListEvery, [this] { look(); });
  const discovery::Clues clues = list_.clues();
  standing_.was_listed = standing_.was_listed || clues.listed.contains(host_.address);
  list_.lookup().set_self(host_.address, clues.reached_at);
  discovery::Addresses silent = clues.listed, databases;
  members_.clear();
  const supervisor::NodeStatus status = host_.status();
  for (const supervisor::MemberRow& member : status.members) {
    const auto endpoint = endpoint_from_text(member.endpoint);
    if (!endpoint) continue;
    members_.insert(endpoint->address);
    if (!contains(status.nodes, member.node)) continue;
    silent.erase(endpoint->address);
    if (member.node != host_.id && member.postgres != supervisor::PostgresRole::kUnknown) databases.insert(endpoint->address);
  }
  list_.call(silent, false);
  std::erase_if(silent_since_, [&silent](const auto& each) { return !silent.contains(each.first); });
  std::vector<std::string> findings = list_.lookup().problems();
  const TimePoint now = context_.now().boot;
  for (const std::string& address : silent) {
    const TimePoint since = silent_since_.try_emplace(address, now).first->second;
    if (now - since >= kSilenceIsToldAfter && !clues.reached_at.contains(address)) findings.push_back(list_.silence_of(address));
  }
  tell(findings, findings_);
  if (context_.settings.patroni_manage) try_ports(databases);
}

// A closed port of a standby does no harm until that node is the primary. Reach tries etcd's ports.
void ListWatch::try_ports(const discovery::Addresses& databases) {
  std::erase_if(ports_, [&databases](const auto& each) { return !databases.contains(each.first.address); });
  std::vector<std::string> closed;
  std::map<Endpoint, bool> due;
  for (const std::string& address : databases) {
    for (const std::uint16_t number : {context_.settings.host_ports.postgres, context_.settings.host_ports.patroni}) {
      const Port& port = ports_[{address, number}];
      if (port.try_at <= context_.now().boot) due[{address, number}] = false;
      if (port.failures < kClosedAfterKnocks) continue;
      closed.push_back("port " + std::to_string(number) + " of " + list_.lookup().describe(address) +
                       " cannot be reached from this node, although its daemon answers: check that the port is open");
    }
  }
  tell(closed, closed_ports_);
  if (due.empty()) return;
  knocking_.run(
      [due] {
        std::map<Endpoint, bool> tried = due;
        for (auto& [endpoint, open] : tried) open = vitals::knock(endpoint.address, endpoint.port);
        return tried;
      },
      [this](const std::map<Endpoint, bool>& tried) {
        for (const auto& [endpoint, open] : tried) {
          Port& port = ports_[endpoint];
          port = {open ? 0 : port.failures + 1, context_.now().boot + (open ? kKnockAtOpenPort : kKnockAtClosedPort)};
        }
      });
}

void ListWatch::tell(const std::vector<std::string>& sentences, std::vector<std::string>& told) const {
  for (const std::string& sentence : sentences) {
    if (!contains(told, sentence)) context_.log.write(Level::kWarning, sentence);
  }
  told = sentences;
}

// A flaw of the list explains the trouble of a sick cluster, but does not harm a healthy one.
void ListWatch::describe(supervisor::NodeStatus& status) const {
  const auto severity = status.problems.empty() ? supervisor::Severity::kWarning : supervisor::Severity::kError;
  for (const std::string& finding : findings_) status.add({"list-flaw", "", finding, severity});
  for (const std::string& port : closed_ports_) status.add({"port-closed", "", port});
}

}  // namespace fluxpg::runtime
