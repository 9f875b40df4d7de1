// The observations for `when`, `expect` and `never`, and how each one is checked.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "simulation/scenario/scenario.hpp"
#include "simulation/scenario/words.hpp"
#include "simulation/scenario/world.hpp"

namespace fluxpg::scenario {

struct Seen {
  bool holds = false;
  std::string what;  // what was seen
};

struct Observation {
  enum class Takes : std::uint8_t {
    kNothing,
    kNodes,
    kNumber,
    kText
  };
  std::string name;
  Takes takes = Takes::kNothing;
  std::string what;
  // Needs a question to a daemon or a read of etcd's history, so it is checked only ten times per
  // second.
  bool by_asking = false;
  // True if it happened after the wait for it began; events are counted, so none is missed.
  bool is_event = false;
  bool only_virtual = false;
  // Null for events. Checks one node at a time; gets 0 if the observation takes no nodes.
  std::function<Seen(const World&, const Condition&, Node)> look;
};

const std::vector<Observation>& observations();
const Observation* find_observation(const std::string& name);

std::string to_text(const Condition& condition);
std::string to_text(const Conditions& conditions);
bool compare(std::uint64_t seen, const Condition& with);

}  // namespace fluxpg::scenario
