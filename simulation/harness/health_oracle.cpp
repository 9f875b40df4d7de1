#include "simulation/harness/health_oracle.hpp"

#include <utility>

#include "simulation/harness/containers/postgres.hpp"
#include "simulation/harness/containers/processes.hpp"
#include "simulation/harness/result.hpp"

namespace fluxpg::harness {

namespace {

constexpr Duration kFalseAfter = seconds(10);
// Trials begin earlier, so that the time in which only the clients were cut off does not count.
constexpr Duration kDoubtfulAfter = seconds(3);
constexpr Duration kBetweenTrials = milliseconds(500);
constexpr Duration kTrialPatience = seconds(10);

bool commits_inside(pid_t init) {
  auto session = enter_network(init) ? Session::open("127.0.0.1", kTrialPatience) : std::nullopt;
  return session && session->ask("SELECT lo_unlink(lo_create(0))", kTrialPatience).ok;
}

}  // namespace

HealthOracle::HealthOracle(const Machines& machines, const Observer& observer,
                           const Writers& writers)
    : machines_(machines), observer_(observer), writers_(writers), thread_([this] { watch(); }) {}

HealthOracle::~HealthOracle() {
  ended_ = true;
  thread_.join();
}

void HealthOracle::watch() {
  for (SteadyTime tried; !ended_; std::this_thread::sleep_for(kBetweenTrials)) {
    for (std::size_t node = 0; node < machines_.size(); ++node) {
      const auto says = observer_.view(node).says;
      const SteadyTime last_row = writers_.last_row();
      if (!says || says->status.health != "healthy" || says->asked <= tried ||
          says->asked - last_row < kDoubtfulAfter)
        continue;
      tried = says->asked;
      const std::lock_guard lock(mutex_);
      trials_.remove_if([](const std::future<void>& trial) {
        return trial.wait_for(seconds(0)) == std::future_status::ready;
      });
      trials_.push_back(
          std::async(std::launch::async, &HealthOracle::try_claim, this, node, tried, last_row));
      break;
    }
  }
}

void HealthOracle::try_claim(std::size_t node, SteadyTime claimed, SteadyTime last_row) {
  std::vector<std::future<bool>> attempts;
  for (const Machine& machine : machines_)
    attempts.push_back(std::async(std::launch::async, commits_inside, machine.init.load()));
  bool commits = false;
  for (std::future<bool>& attempt : attempts)
    commits = attempt.get() || commits;
  const std::lock_guard lock(mutex_);
  if (commits)
    committed_ = std::chrono::steady_clock::now();
  const Duration without = claimed - std::max(last_row, committed_);
  if (without >= kFalseAfter && !violation_)
    violation_ = machines_[node].name + " said HEALTHY although no client could write for " +
                 in_seconds(without);
}

std::optional<std::string> HealthOracle::take_violation() {
  std::unique_lock lock(mutex_);
  const auto open = std::exchange(trials_, {});
  lock.unlock();
  for (const std::future<void>& trial : open)
    trial.wait();
  lock.lock();
  return std::exchange(violation_, std::nullopt);
}

}  // namespace fluxpg::harness
