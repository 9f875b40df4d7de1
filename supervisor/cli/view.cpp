#include "supervisor/cli/view.hpp"

#include <algorithm>
#include <format>
#include <map>
#include <nlohmann/json.hpp>
#include <ranges>
#include <set>
#include <tuple>

#include "base/search.hpp"
#include "base/text.hpp"

namespace fluxpg::cli {

namespace {

using nlohmann::json;

std::string text_of(const json& value) {
  return value.is_string() ? value.get<std::string>() : "";
}

Member member_of(const json& row) {
  Member member;
  member.id = text_of(row.at("node_id"));
  if (member.id.empty())
    member.id = text_of(row.at("etcd").at("member_id"));
  member.name = text_of(row.at("name"));
  member.address = text_of(row.at("address"));
  const std::string gossip = text_of(row.at("gossip"));
  member.live = gossip == "alive" || gossip == "suspect";
  member.role = text_of(row.at("etcd").at("role"));
  member.postgres = text_of(row.at("postgres"));
  member.note = text_of(row.at("note"));
  return member;
}

std::string self_of(const json& status) {
  for (const json& row : status.at("members")) {
    if (row.at("node_id") == status.at("self"))
      return text_of(row.at("name"));
  }
  return "";
}

const Member* find(const View& view, const std::string& id) {
  return find_where(view.members, [&](const Member& member) { return member.id == id; });
}

std::string because(const std::string& reason) {
  return reason.empty() ? "" : ": " + reason;
}

void member_changes(const Member* before, const Member* after, const Decision& last,
                    std::vector<std::string>& out) {
  const Member none;
  const Member& old = before != nullptr ? *before : none;
  const Member& now = after != nullptr ? *after : none;
  const std::string& name = after != nullptr ? now.name : old.name;
  if (now.live && !old.live)
    out.push_back(name + " is alive");
  if (!now.live && old.live)
    out.push_back(name + " is dead" + because(now.note.empty() ? "it does not answer" : now.note));
  const std::string was = old.role.empty() ? "none" : old.role;
  const std::string is = now.role.empty() ? "none" : now.role;
  if (was != is) {
    const std::string kind = is == "none" ? "remove" : is == "voter" ? "promote" : "add-learner";
    const bool decided = last.name == name && last.kind == kind;
    out.push_back(name +
                  (is == "none" ? " was removed from etcd" : " is now a " + is + " of etcd") +
                  because(decided ? last.reason : ""));
  }
  if (now.postgres != old.postgres && now.postgres == "primary")
    out.push_back(name + " is now the primary");
  if (now.postgres != old.postgres && now.postgres == "replica")
    out.push_back(name + " is now a replica");
}

std::string primary_of(const View& view) {
  for (const Member& member : view.members) {
    if (member.postgres == "primary")
      return member.name;
  }
  return "";
}

std::set<std::string> names(const View& view, bool live) {
  std::set<std::string> result;
  for (const Member& member : view.members) {
    if (member.live == live && (live || member.role != "none"))
      result.insert(member.name);
  }
  return result;
}

// The facts that must be equal in all views: etcd's cluster, the live members, and the primary.
using Common = std::tuple<std::string, std::set<std::string>, std::string>;
Common common(const View& view) {
  return {view.cluster, names(view, true), primary_of(view)};
}

template <class Names>
std::string list(const Names& names) {
  return joined({names.begin(), names.end()}, ", ");
}

}  // namespace

std::optional<View> view_from_json(const std::string& text) {
  const json status = json::parse(text, nullptr, false);
  try {
    View view;
    view.app = text_of(status.at("app"));
    view.self = self_of(status);
    view.cluster = text_of(status.at("cluster_id"));
    view.health = text_of(status.at("health"));
    view.evictions = text_of(status.at("evictions"));
    view.voters = status.at("voters").get<std::size_t>();
    view.voters_live = status.at("voters_live").get<std::size_t>();
    view.problems = status.at("problems").get<std::vector<std::string>>();
    for (const json& row : status.at("members"))
      view.members.push_back(member_of(row));
    // The open decision is the newer one.
    for (const char* field : {"last_decision", "open_decision"}) {
      if (!status.contains(field) || status.at(field).is_null())
        continue;
      const json& decision = status.at(field);
      view.last = {text_of(decision.at("kind")), text_of(decision.at("name")),
                   text_of(decision.at("reason"))};
    }
    return view;
  } catch (const json::exception&) {
    return std::nullopt;
  }
}

std::string summary(const View& view) {
  const std::string health = view.health == "majority_lost" ? "without a majority" : view.health;
  return std::format("{} is {}, {} of {} voters live{}", view.app, health, view.voters_live,
                     view.voters, because(view.problems.empty() ? "" : view.problems.front()));
}

std::vector<std::string> changes(const View& before, const View& after) {
  std::vector<std::string> result;
  for (const Member& member : after.members)
    member_changes(find(before, member.id), &member, after.last, result);
  for (const Member& member : before.members) {
    if (find(after, member.id) == nullptr)
      member_changes(&member, nullptr, after.last, result);
  }
  if (before.cluster != after.cluster && !after.cluster.empty())
    result.push_back("etcd's cluster is now " + after.cluster);
  if (before.evictions != after.evictions)
    result.push_back("evictions: " + after.evictions);
  const auto health = [](const View& view) {
    return std::tie(view.health, view.voters, view.voters_live);
  };
  if (health(before) != health(after))
    result.push_back(summary(after));
  return result;
}

bool agree(const std::vector<View>& views) {
  return std::all_of(views.begin(), views.end(),
                     [&](const View& view) { return common(view) == common(views.front()); });
}

std::string compare(const std::vector<View>& views) {
  std::map<Common, std::vector<const View*>> groups;
  for (const View& view : views)
    groups[common(view)].push_back(&view);
  auto ordered = std::ranges::to<std::vector>(std::views::values(groups));
  std::ranges::stable_sort(ordered, std::greater(), [](const auto& group) {
    return std::pair(group.front()->has_majority(), group.size());
  });
  std::string text;
  for (const auto& group : ordered) {
    const View& view = *group.front();
    std::multiset<std::string> who;
    for (const View* one : group)
      who.insert(one->self);
    const std::string primary = primary_of(view);
    const std::string silent = list(names(view, false));
    text += (text.empty() ? "" : "\n") + list(who) + "\n";
    text += std::format("  {}: {} of {} voters live\n",
                        view.has_majority() ? "HAS THE MAJORITY" : "no majority", view.voters_live,
                        view.voters);
    text += "  primary: " + (primary.empty() ? "none" : primary) + "\n";
    if (!silent.empty())
      text += "  hears nothing from: " + silent + "\n";
  }
  return text;
}

}  // namespace fluxpg::cli
