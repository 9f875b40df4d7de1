#include "supervisor/cli/roster.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/search.hpp"

namespace fluxpg::cli {

namespace {

constexpr std::size_t kMaxRosterEntries = 256;  // a Flux app has at most 100 instances

}  // namespace

void Roster::seed(std::vector<Endpoint> seeds) {
  seeds_ = std::move(seeds);
  for (const Endpoint& at : seeds_)
    entries_.try_emplace(at);
  update();
}

void Roster::take(const Endpoint& from, std::optional<View> view) {
  const auto entry = entries_.find(from);
  if (entry == entries_.end())
    return;
  if (view && !view->self.empty())
    entry->second.name = view->self;
  entry->second.view = std::move(view);
  update();
}

void Roster::update() {
  std::map<Endpoint, std::string> named;
  // A node that has not found its cluster yet is no reason to forget the others.
  bool informed = false;
  for (const auto& [at, entry] : entries_) {
    if (!entry.view)
      continue;
    informed = informed || entry.view->voters != 0;
    for (const Member& member : entry.view->members) {
      const auto address = endpoint_from_text(member.address);
      if (address && (member.live || member.role != "none"))
        named[*address] = member.name;
    }
  }
  for (const auto& [at, its_name] : named) {
    if (!entries_.contains(at) && entries_.size() >= kMaxRosterEntries)
      continue;
    if (Entry& entry = entries_[at]; !entry.view)
      entry.name = its_name;
  }
  for (auto& [at, entry] : entries_)
    entry.named = named.contains(at) || (entry.named && !informed);
  std::erase_if(entries_, [this](const auto& entry) {
    return !entry.second.view && !entry.second.named && !contains(seeds_, entry.first);
  });
}

std::vector<Endpoint> Roster::to_ask() const {
  std::set<std::string> reached;
  for (const auto& [at, entry] : entries_) {
    if (entry.view)
      reached.insert(name(at));
  }
  std::vector<Endpoint> result;
  for (const auto& [at, entry] : entries_) {
    if (entry.view || !reached.contains(name(at)))
      result.push_back(at);
  }
  return result;
}

bool Roster::counts(const Endpoint& at) const {
  const auto own = entries_.find(at);
  if (own == entries_.end())
    return false;
  const auto rank = [](const auto& entry) {
    return std::pair(entry.second.view ? 2 : entry.second.named ? 1 : 0, entry.first);
  };
  return std::ranges::none_of(entries_, [&](const auto& other) {
    const bool is_foreign = !own->second.view && !own->second.named && other.second.named;
    return is_foreign || (name(other.first) == name(at) && rank(other) > rank(*own));
  });
}

bool Roster::should_answer(const Endpoint& at) const {
  return contains(seeds_, at) || contains(to_ask(), at);
}

std::string Roster::name(const Endpoint& at) const {
  const auto entry = entries_.find(at);
  if (entry != entries_.end() && !entry->second.name.empty())
    return entry->second.name;
  return at.port == 0 ? at.address : to_text(at);
}

std::vector<std::string> Roster::without_address() const {
  std::set<std::string> unknown;
  for (const auto& [at, entry] : entries_) {
    if (!entry.view)
      continue;
    for (const Member& member : entry.view->members) {
      if (member.address.empty())
        unknown.insert(member.name);
    }
  }
  for (const auto& [at, entry] : entries_)
    unknown.erase(entry.name);
  return {unknown.begin(), unknown.end()};
}

}  // namespace fluxpg::cli
