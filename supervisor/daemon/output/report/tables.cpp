// Writes members, links and decisions as tables.
#include <algorithm>
#include <format>

#include "supervisor/daemon/output/report/decision.hpp"
#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::report {
namespace {

std::string or_dash(const std::string& text) {
  return text.empty() ? "-" : text;
}

std::string ordinal(std::size_t index) {
  return std::format("#{}", index + 1);
}

std::string link(const supervisor::MatrixLink& link) {
  if (link.state == gossip::LinkState::kOk)
    return std::to_string(link.rtt_ms) + " ms";
  return fluxpg::name_of(link.state, {"?", "", "suspect", "CUT", "REFUSED"});
}

}  // namespace

std::string members_text(const NodeStatus& snapshot, const TextOptions& options) {
  Table table({"NAME", "GOSSIP", "ETCD", "MEMBER ID", "POSTGRES", "LISTED", "NOTE"});
  for (const supervisor::MemberRow& row : snapshot.members) {
    const std::string name = row.name.empty() && row.node ? short_text(row.node) : row.name;
    const bool settled = !row.gossip || row.gossip == gossip::State::kAlive;
    table.add({or_dash(name),
               settled ? gossip_text(row) : gossip_text(row) + (" " + span(row.gossip_for_seconds)),
               row.role == supervisor::EtcdRole::kNone
                   ? "-"
                   : to_text(row.role) + std::string(row.leader ? ", leader" : ""),
               row.member ? to_text(row.member) : "-",
               row.postgres == supervisor::PostgresRole::kUnknown ? "?" : to_text(row.postgres),
               row.listed == discovery::Presence::kUnknown ? "?" : to_text(row.listed), row.note});
  }
  return snapshot.members.empty() ? "  no node is known yet\n" : table.text(options);
}

std::string matrix_text(const NodeStatus& snapshot, const TextOptions& options) {
  if (snapshot.nodes.empty())
    return "  no node is known yet\n";
  const Names known = names(snapshot);
  std::vector<std::string> head{"FROM \\ TO"};
  for (std::size_t i = 0; i < snapshot.nodes.size(); ++i)
    head.push_back(ordinal(i));
  head.push_back("");
  Table table(head);
  for (std::size_t i = 0; i < snapshot.nodes.size(); ++i) {
    const NodeId& from = snapshot.nodes[i];
    std::vector<std::string> row{ordinal(i) + " " + name_of(from, known)};
    for (const NodeId& to : snapshot.nodes) {
      const auto found = std::find_if(
          snapshot.links.begin(), snapshot.links.end(),
          [&](const supervisor::MatrixLink& l) { return l.from == from && l.to == to; });
      if (from == to)
        row.push_back("-");
      else
        row.push_back(found == snapshot.links.end() ? "?" : link(*found));
    }
    row.push_back("");
    table.add(row);
  }
  return table.text(options);
}

std::string decisions_text(const NodeStatus& snapshot, const TextOptions& options) {
  const std::vector<record::Record> decisions = all_decisions(snapshot);
  Table table({"EPOCH", "WHEN", "OUTCOME", "RULE", "WHAT"});
  for (const record::Record& r : decisions) {
    table.add({r.epoch ? std::to_string(r.epoch.value) : "-", utc(r.decided_at_ms), outcome(r),
               to_text(r.change.rule), subject(r.change) + " " + what_happened(r)});
  }
  return decisions.empty() ? "  no decision has been taken yet\n" : table.text(options);
}

}  // namespace fluxpg::report
