// Compares views of the cluster, for `status --all` and `watch`. A view is the status that one node
// reports.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace fluxpg::cli {

// A membership change that the remover has decided.
struct Decision {
  std::string kind;  // "remove", "add-learner", "promote"
  std::string name;  // of the node that is removed, added or promoted
  std::string reason;
};

struct Member {
  std::string id;  // node id; if the node of an etcd member is unknown, its member id
  std::string name;
  std::string address;  // HOST:GOSSIP_PORT
  bool live = false;    // also true for a suspect
  std::string role;     // in etcd: "voter", "learner", "none"
  std::string postgres;
  std::string note;
};

struct View {
  std::string app;
  std::string self;     // name of the node that reports this view
  std::string cluster;  // id of etcd's cluster; empty: none
  std::string health;
  std::string evictions;
  std::size_t voters = 0;
  std::size_t voters_live = 0;
  std::vector<std::string> problems;
  std::vector<Member> members;
  Decision last;

  bool has_majority() const { return 2 * voters_live > voters; }
};

// Reads `status --json`.
std::optional<View> view_from_json(const std::string& text);

// Describes the health and the voters in one sentence, with the worst problem.
std::string summary(const View& view);
// Describes each change that matters to an operator in one sentence, with its reason if it is
// known.
std::vector<std::string> changes(const View& before, const View& after);

// Writes one paragraph for each group of nodes with the same view. Groups with a majority come
// first.
std::string compare(const std::vector<View>& views);
// True if all views have the same live members, the same etcd cluster and the same primary.
bool agree(const std::vector<View>& views);

}  // namespace fluxpg::cli
