#include "simulation/harness/fault_player.hpp"

#include <thread>

#include "base/check.hpp"

namespace fluxpg::harness {

namespace {
constexpr Duration kUntilInForce = seconds(15);  // a planned stop of the daemon takes up to 10 s
constexpr Duration kBetweenChecks = milliseconds(100);
}  // namespace

MakeEffect find_effect(const std::string& fault) {
  for (const Effects* effects :
       {&effects_on_nodes(), &effects_on_links(), &effects_on_flux(), &effects_of_operators(),
        &effects_of_sickness(), &effects_of_hosts(), &effects_of_clients()}) {
    if (const auto found = effects->find(fault); found != effects->end())
      return found->second;
  }
  return nullptr;
}

const FaultRecord& FaultPlayer::begin(const scenario::ResolvedFault& fault, Duration now) {
  const MakeEffect make = find_effect(fault.fault);
  CHECK(make != nullptr);  // the scenario file was checked before the run
  const Effect effect = make(site_, fault);
  effect.begin();
  const auto give_up = std::chrono::steady_clock::now() + kUntilInForce;
  std::optional<std::string> problem = effect.problem();
  while (problem && std::chrono::steady_clock::now() < give_up) {
    std::this_thread::sleep_for(kBetweenChecks);
    problem = effect.problem();
  }
  records_.push_back({fault.fault, fault.on, fault.to, !problem, problem.value_or(""), now, {}});
  if (effect.end || effect.repeat)
    running_.push_back({records_.size() - 1, effect,
                        fault.lasts ? std::optional(now + *fault.lasts) : std::nullopt});
  return records_.back();
}

std::size_t FaultPlayer::advance(Duration now) {
  std::size_t ended = 0;
  for (std::size_t i = 0; i < running_.size();) {
    if (!running_[i].end || now < *running_[i].end) {
      if (running_[i].effect.repeat)
        running_[i].effect.repeat();
      ++i;
      continue;
    }
    const Running running = running_[i];
    running_.erase(running_.begin() + static_cast<std::ptrdiff_t>(i));
    if (running.effect.end)
      running.effect.end();
    records_[running.record].ended = now;
    ++ended;
  }
  return ended;
}

std::size_t FaultPlayer::end_all(Duration now) {
  for (Running& each : running_)
    each.end = now;
  return advance(now);
}

}  // namespace fluxpg::harness
