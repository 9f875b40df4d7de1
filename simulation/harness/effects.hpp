// How a fault starts in real containers, how the harness checks it, and how it ends.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "simulation/harness/containers/containers.hpp"
#include "simulation/harness/containers/flux_api.hpp"
#include "simulation/harness/containers/observer.hpp"
#include "simulation/scenario/world.hpp"

namespace fluxpg::harness {

struct Site {
  Machines& machines;
  Containers& containers;
  PacketFilter& filter;
  FluxApi& flux;
  const Observer& observer;
  std::function<void(const std::string&)> tell;  // a line of progress, from any thread
  std::function<void()> record;  // keeps the timeline going while a fault takes long to begin
};

struct Effect {
  std::function<void()> begin;
  // Why the fault has no effect yet; nullopt if it has. Must check the system itself. The harness
  // asks again for some seconds.
  std::function<std::optional<std::string>()> problem;
  std::function<void()> end;               // null: nothing to undo
  std::function<void()> repeat = nullptr;  // called several times per second while the fault lasts
};

using MakeEffect = Effect (*)(Site&, const scenario::ResolvedFault&);
using Effects = std::map<std::string, MakeEffect>;

const Effects& effects_on_nodes();
const Effects& effects_on_links();
const Effects& effects_on_flux();
const Effects& effects_of_operators();
const Effects& effects_of_sickness();
const Effects& effects_of_hosts();
const Effects& effects_of_clients();

// Null if containers cannot have this fault.
MakeEffect find_effect(const std::string& fault);

}  // namespace fluxpg::harness
