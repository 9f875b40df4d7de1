// Gives a scenario access to the simulated cluster.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulation/scenario/world.hpp"
#include "simulation/sim/simulation.hpp"

namespace fluxpg::simulation {

// Must exist until the simulation ends, because the simulation reports events to it.
class ScenarioWorld : public scenario::World {
 public:
  using Node = scenario::Node;
  // Starts the scenario's clock.
  explicit ScenarioWorld(Simulation& sim);
  // Updates the roles and remembers who was a voter. Call it before each question.
  void observe();

  Duration now() const override { return sim_.now() - began_; }
  std::size_t nodes() const override { return sim_.hosts(); }
  std::string name(Node node) const override { return sim_.host(node).name; }
  std::size_t clusters() const override { return clusters_; }
  std::size_t voters() const override { return sim_.voters(); }
  std::size_t members() const override {
    return sim_.cluster() == nullptr ? 0 : sim_.cluster()->members.size();
  }
  std::size_t removals() const override { return counted("eviction"); }
  bool writable() const override { return sim_.writable(); }
  bool runs(Node node) const override {
    return sim_.host(node).daemon != nullptr && !sim_.host(node).stopped;
  }
  bool works(Node node) const override { return sim_.works(node); }
  bool is_voter(Node node) const override { return sim_.is_voter(node); }
  bool is_member(Node node) const override { return sim_.is_member(node); }
  bool evicted(Node node) const override;
  bool keeps_its_data(Node node) const override {
    return sim_.etcd().identity(node) == data_.at(node);
  }
  bool keeps_its_database(Node node) const override {
    return sim_.host(node).system_id == databases_.at(node);
  }
  std::optional<Node> postgres_leader() const override { return sim_.postgres_leader(); }
  bool runs_postgres(Node node) const override { return sim_.host(node).patroni; }
  bool confirms(Node node) const override;
  bool forgotten(Node node) const override { return sim_.has_forgotten(node); }
  std::optional<Node> primary() const override { return primary_; }
  std::optional<Node> remover() const override { return remover_; }
  std::optional<Node> leader() const override;
  std::optional<Node> victim() const override { return victim_; }
  bool decision_open() const override { return open_; }
  std::string last_rule() const override;
  scenario::Status status(Node node) const override;
  std::uint64_t happened(const std::string& event) const override;
  void carry_out(const scenario::ResolvedFault& deed) override;

 private:
  void choose_primary();
  void listen_for(supervisor::Say::Event event);
  // How often the run has reached states whose name begins with `states`.
  std::uint64_t counted(const std::string& states) const;

  Simulation& sim_;
  TimePoint began_;
  std::vector<std::optional<std::pair<ClusterId, MemberId>>> data_;  // at the start of the scenario
  std::vector<std::string> databases_;
  std::vector<std::optional<MemberId>> was_voter_;
  std::map<supervisor::Say::Event, std::uint64_t> told_;  // how often agents reported each event
  // Number of etcd's commits when observe() last updated the fields below. Only `primary_` is
  // updated each time.
  std::uint64_t commits_ = ~std::uint64_t{0};
  std::size_t clusters_ = 0;
  std::optional<Node> primary_;
  std::optional<Node> remover_;
  std::optional<Node> victim_;
  bool open_ = false;
};

}  // namespace fluxpg::simulation
