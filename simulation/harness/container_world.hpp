// Gives a scenario access to a real cluster in containers.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulation/harness/fault_player.hpp"
#include "simulation/harness/writers.hpp"
#include "simulation/scenario/world.hpp"

namespace fluxpg::harness {

class ContainerWorld : public scenario::World {
 public:
  using Node = scenario::Node;
  // Starts the scenario's clock.
  ContainerWorld(const Site& site, const Writers& writers);
  // Ends faults that are due, and remembers who was a voter. Call it several times per second.
  void advance();
  void end_faults();
  const std::vector<FaultRecord>& faults() const { return faults_.records(); }

  Duration now() const override { return std::chrono::steady_clock::now() - began_; }
  std::size_t nodes() const override { return site_.machines.size(); }
  std::string name(Node node) const override { return site_.machines[node].name; }
  std::size_t clusters() const override { return site_.observer.founded_clusters().size(); }
  std::size_t voters() const override;
  std::size_t members() const override;
  std::size_t removals() const override { return site_.observer.removed_voters(); }
  bool writable() const override { return site_.observer.writable(); }
  bool runs(Node node) const override { return site_.observer.view(node).daemon; }
  bool works(Node node) const override;
  bool is_voter(Node node) const override;
  bool is_member(Node node) const override;
  bool evicted(Node node) const override;
  bool confirms(Node node) const override;
  bool forgotten(Node node) const override;
  bool keeps_its_data(Node node) const override {
    return site_.observer.view(node).identity == data_.at(node);
  }
  bool keeps_its_database(Node node) const override {
    return site_.observer.view(node).system_id == databases_.at(node);
  }
  bool runs_postgres(Node node) const override { return site_.observer.view(node).patroni; }
  std::optional<Node> postgres_leader() const override { return first_primary_; }
  std::optional<Node> primary() const override { return writers_.primary(); }
  std::optional<Node> remover() const override;
  std::optional<Node> leader() const override;
  std::optional<Node> victim() const override;
  bool decision_open() const override;
  std::string last_rule() const override;
  scenario::Status status(Node node) const override;
  std::uint64_t happened(const std::string& event) const override {
    return site_.observer.happened(event);
  }
  void carry_out(const scenario::ResolvedFault& fault) override;

 private:
  struct Traces {
    std::string places;
    Duration valid_until{};
  };

  // `member` is an etcd member id in hex.
  std::optional<Node> node_of(const std::string& member) const;
  std::string names(const std::vector<Node>& nodes) const;
  void tell_ended(std::size_t faults) const;

  Site site_;
  const Writers& writers_;
  FaultPlayer faults_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  // At the start of the scenario.
  std::vector<std::optional<std::pair<std::uint64_t, std::uint64_t>>> data_;
  std::vector<std::string> databases_;
  std::vector<std::optional<std::uint64_t>> was_voter_;
  std::optional<Node> first_primary_;
  mutable std::map<Node, Traces> traces_;
};

}  // namespace fluxpg::harness
