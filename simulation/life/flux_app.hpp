// A model of how Flux runs one app: it installs missing instances, removes surplus ones, and lists
// them.
//
// The rules and times are those of FluxOS 8.17.0 and later. Flux never asks which instance lives or
// has data. The model has a clock of its own, which can skip the hours in which the cluster has
// nothing to do.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulation/sim/simulation.hpp"

namespace fluxpg::simulation {

class FluxApp {
 public:
  // Installations are counted. A simulated host stands for one machine after the other.
  using Number = std::size_t;
  struct Instance {
    std::size_t host = 0;
    bool is_managed = true;  // its FluxOS runs, so it renews its row and looks for a surplus
    std::optional<Duration> moved_at = {};
    WallPoint installed_at = {};
  };
  // What differs between apps, and between versions of FluxOS.
  struct Kind {
    bool is_enterprise = false;
    bool has_static_ip = false;
    bool rows_keep_their_age = false;  // `runningSince` is the time of the installation
  };

  explicit FluxApp(Simulation& sim);
  const Kind& kind() const { return kind_; }

  Duration now() const { return sim_.now().time_since_epoch() + skipped_; }
  void after(Duration wait, std::function<void()> step) {
    agenda_.emplace(now() + wait, std::move(step));
  }
  // The step is left out if that instance is deleted meanwhile.
  void after(Duration wait, Number number, std::function<void(Instance&)> step);
  // Carries out what is due. Call it once a second.
  void act();
  Duration idle_for() const { return sim_.now() - acted_at_; }
  std::size_t open_steps() const { return agenda_.size(); }
  Duration time_until_step() const;
  void skip(Duration time) { skipped_ += time; }

  std::map<Number, Instance>& instances() { return instances_; }
  std::size_t missing() const;  // rows
  bool lists(const std::string& address) const { return rows_.contains(address); }
  // True if a listed address has no running node, or one that is cut off from another.
  bool has_silent_row() const;
  // True if the address is listed, and not among the newest beyond `instances`.
  bool wants(const std::string& address) const;

  void list(const Instance& instance);
  void unlist(const std::string& address);
  // A foreign host tries the image. It has no row, and nobody reaches it.
  void start_test_container();
  void stop(Number number);
  // Ends the container and deletes its volumes. Its row goes after `row_stays`.
  void remove(Number number, Duration row_stays);
  void destroy(Number number, Duration row_stays);  // the same without any warning

  Simulation& sim() { return sim_; }
  Random& random() { return random_; }
  Duration between(Duration least, Duration most) { return least + random_.below(most - least); }
  bool one_of(std::uint64_t cases) { return random_.below(cases) == 0; }

 private:
  std::optional<std::size_t> unused_host();
  void spawn();
  void install();
  void install_twin();
  void remove_newest();
  void tell_backends(const std::string& address);

  Simulation& sim_;
  Random random_;
  Kind kind_;
  std::multimap<Duration, std::function<void()>> agenda_;
  Duration skipped_{};
  TimePoint acted_at_{};
  std::map<Number, Instance> instances_;
  std::map<std::string, WallPoint> rows_;  // with `runningSince`. The backends follow with a delay
  std::vector<std::size_t> unused_;        // hosts, the longest unused first
  Number installations_ = 0;
  bool is_spawning_ = false;
  bool surplus_check_is_planned_ = false;
};

}  // namespace fluxpg::simulation
