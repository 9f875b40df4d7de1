#include "supervisor/daemon/output/report/decision.hpp"

#include <algorithm>
#include <format>
#include <functional>
#include <set>

#include "base/check.hpp"
#include "base/names.hpp"
#include "base/text.hpp"

namespace fluxpg::report {
namespace {

constexpr std::size_t kShortestPrefix = 6;

// The rows or decisions that the argument MEMBER can mean. `about` leads from one to its name, node
// and member.
template <class Item, class About = std::identity>
std::vector<Item> meant_by(std::string_view member, const std::vector<Item>& items,
                           About about = {}) {
  const std::string id = lower_case(member.starts_with("n-") ? member.substr(2) : member);
  const MemberId number{number_from_hex(id).value_or(0)};
  std::set<NodeId> nodes;  // their ids begin with `id`
  for (const Item& item : items) {
    const NodeId& node = std::invoke(about, item).node;
    if (node && id.size() >= kShortestPrefix && to_text(node).starts_with(id))
      nodes.insert(node);
  }
  std::vector<Item> result;
  for (const Item& item : items) {
    const auto& one = std::invoke(about, item);
    const bool has_name = !member.empty() && one.name == member;
    const bool has_number = number && one.member == number;
    if (has_name || has_number || nodes == std::set{one.node})
      result.push_back(item);
  }
  return result;
}

}  // namespace

Names names(const NodeStatus& snapshot) {
  Names result;
  for (const supervisor::MemberRow& row : snapshot.members) {
    if (row.node && !row.name.empty())
      result[row.node] = row.name;
  }
  return result;
}

std::string name_of(const NodeId& node, const Names& names) {
  const auto found = names.find(node);
  if (found != names.end())
    return found->second;
  return node ? short_text(node) : "";
}

const char* gossip_text(const supervisor::MemberRow& row) {
  return row.gossip ? to_text(*row.gossip) : "unknown";
}

const char* data_text(gossip::DataState data) {
  return fluxpg::name_of(data, {"unknown", "none", "etcd", "only PostgreSQL"});
}

std::string lsn_text(std::uint64_t lsn) {
  return std::format("{:X}/{:X}", lsn >> 32, lsn & 0xffffffffU);
}

std::string subject(const record::Change& change) {
  return change.name.empty() ? change.peer_url : change.name;
}

std::string outcome(const record::Record& record) {
  return record.open() ? "open" : to_text(record.outcome);
}

std::string what_happened(const record::Record& record) {
  struct Words {
    const char* done;
    const char* why_refuted;
  };
  const Words words = [&]() -> Words {
    switch (record.change.kind) {
      case record::Kind::kRemove:
        return {"removed from etcd", record.change.is_voluntary() ? "it did not leave after all"
                                                                  : "it proved to be alive"};
      case record::Kind::kAddLearner:
        return {"added to etcd as a learner", "it is no longer wanted"};
      case record::Kind::kPromote:
        return {"promoted to a voter", "it did not answer"};
    }
    CHECK(false);
  }();
  if (record.open())
    return std::string("is being ") + words.done;
  if (record.outcome == record::Outcome::kDone)
    return std::string("was ") + words.done;
  const std::string not_done = std::string("was not ") + words.done + ": ";
  if (record.outcome == record::Outcome::kRefuted)
    return not_done + words.why_refuted;
  if (record.outcome == record::Outcome::kRefused)
    return not_done + "etcd refused";
  return not_done + "the call had no effect";
}

std::vector<record::Record> all_decisions(const NodeStatus& snapshot) {
  std::vector<record::Record> result;
  if (snapshot.open_decision)
    result.push_back(*snapshot.open_decision);
  result.insert(result.end(), snapshot.history.begin(), snapshot.history.end());
  return result;
}

std::vector<record::Record> select(const std::vector<record::Record>& history,
                                   std::string_view member) {
  return meant_by(member, history, &record::Record::change);
}

bool knows(const NodeStatus& snapshot, std::string_view member) {
  return !select(all_decisions(snapshot), member).empty() ||
         !meant_by(member, snapshot.members).empty();
}

bool is_called(const NodeStatus& snapshot, std::string_view member, const std::string& name) {
  if (name.empty())
    return false;
  return member == name || std::ranges::contains(meant_by(member, snapshot.members), name,
                                                 &supervisor::MemberRow::name);
}

}  // namespace fluxpg::report
