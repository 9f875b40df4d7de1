#include "supervisor/core/postgres/database/database_setup.hpp"

#include <algorithm>

#include "base/guard.hpp"
#include "base/search.hpp"

namespace fluxpg::supervisor {

using record::SetupProgress;

namespace {

constexpr Duration kEvery = seconds(1);
constexpr Duration kEveryElsewhere = seconds(10);  // on the other nodes, which only show the progress
constexpr Duration kLongestPause = seconds(30);    // after a failed step; it doubles from kEvery
constexpr Duration kAnswerWithin = seconds(3);

const SetupStep* find(const std::vector<SetupStep>& steps, const std::string& name) {
  return find_where(steps, [&](const SetupStep& step) { return step.name == name; });
}

// True while the file that failed is unchanged. Then no file runs.
bool is_stopped(const SetupProgress& progress, const std::vector<SetupStep>& steps) {
  const SetupStep* failed = find(steps, progress.failed);
  return failed != nullptr && !failed->repeatable && failed->content == progress.content;
}

// The repeatable steps run again afterwards, because the failed file may have changed the roles.
SetupProgress fail(SetupProgress progress, const std::vector<SetupStep>& steps, std::string error) {
  const std::string name = std::exchange(progress.running, "");
  // There is room for one failure, and a file whose failure is forgotten would run again.
  if (is_stopped(progress, steps) && holds(Guard::kSetupKeepsFailure)) return progress;
  const SetupStep* step = find(steps, name);
  progress.failed = name;
  progress.content = step == nullptr ? "" : step->content;
  progress.error = std::move(error);
  std::erase_if(progress.done, [&](const std::string& each) {
    const SetupStep* done = find(steps, each);
    return done != nullptr && done->repeatable;
  });
  return progress;
}

}  // namespace

std::optional<SetupProgress> next_progress(SetupProgress progress, const std::vector<SetupStep>& steps, const NodeId& self,
                                           const SetupWork& work) {
  if (!progress.running.empty()) {
    const bool own = progress.node == self && progress.running == work.step;
    if (own && !work.error) return std::nullopt;
    if (own && !work.error->empty()) return fail(std::move(progress), steps, *work.error);
    if (own) {
      if (progress.failed == progress.running) progress.failed = progress.content = progress.error = "";
      progress.done.push_back(std::exchange(progress.running, ""));
      return progress;
    }
    // Another node is the primary now, or the daemon was restarted. The file may have run in part.
    const SetupStep* step = find(steps, progress.running);
    const bool again = step != nullptr && step->repeatable;
    if (!again && holds(Guard::kSetupRunsOnce))
      return fail(std::move(progress), steps, "it was interrupted, and may have been run in part");
  }
  if (find(steps, progress.failed) == nullptr) progress.failed = progress.content = progress.error = "";
  const auto is_done = [&](const SetupStep& step) { return contains(progress.done, step.name); };
  const auto next = std::ranges::find_if_not(steps, is_done);
  if (next == steps.end()) {
    progress.finished = true;
    return progress;
  }
  if (!next->repeatable && is_stopped(progress, steps)) return std::nullopt;
  progress.running = next->name;
  progress.node = self;
  return progress;
}

void DatabaseSetup::tick(const Now& now, const Observation& observed, Effects& out) {
  primary_ = observed.postgres.role == PostgresRole::kPrimary;
  const bool concerned = primary_ || !work_.step.empty() || !observed.config.setup.empty();
  if (settled_ || !concerned || !observed.config.runs_patroni || !observed.view.patroni_initialized() || now.boot < next_) return;
  // A read from before the last write would begin the same step again.
  if (std::exchange(asking_, true) && holds(Guard::kSetupAsksInTurn)) return;
  pauses_ = now.boot < pause_ends_;
  next_ = now.boot + (primary_ ? kEvery : kEveryElsewhere);
  out.ask(Step::kRead, observed.view.voter(), etcd::Range{record::setup_key(observed.config.app), false, false, 1, false}, kAnswerWithin);
}

void DatabaseSetup::handle(const Observation& observed, SetupProgressStep step, const etcd::Result& result, Effects& out) {
  asking_ = false;
  if (!result) return;  // tick() reads it again
  if (step == Step::kRead) {
    if (const auto* range = std::get_if<etcd::RangeResult>(&*result)) read(observed, *range, out);
  } else if (const auto* txn = std::get_if<etcd::TxnResult>(&*result); txn != nullptr && txn->succeeded) {
    progress_ = writing_;
    next_ = TimePoint{};
    settled_ = progress_.finished;
    run(out);
  }
}

void DatabaseSetup::read(const Observation& observed, const etcd::RangeResult& range, Effects& out) {
  const auto progress = range.kvs.empty() ? SetupProgress{true, {}} : record::setup_from_json(range.kvs.front().value);
  progress_ = progress ? *progress : SetupProgress{false, {}, "", {}, "its record in etcd", "", progress.error()};
  settled_ = progress_.finished;
  if (!progress_.error.empty() && progress_.error != told_) out.warn(problem(observed));
  told_ = progress_.error;
  const bool own = progress_.node == observed.self() && progress_.running == work_.step && !work_.step.empty();
  if (own && !started_) return run(out);  // the answer to the write was lost
  if (settled_ || !progress || !(primary_ || own)) return;
  const auto next = next_progress(progress_, observed.config.setup, observed.self(), work_);
  if (!next) return;
  if (!next->running.empty()) {
    if (pauses_) return;
    work_ = {next->running, std::nullopt};
    started_ = false;
  }
  writing_ = *next;
  asking_ = true;
  const std::string key = record::setup_key(observed.config.app);
  out.ask(Step::kWrite, observed.view.voter(),
          etcd::Txn{{{etcd::Compare::What::kModRevision, key, range.kvs.front().mod_revision}},
                    {etcd::Put{key, record::to_json(writing_), {}}}},
          kAnswerWithin);
}

void DatabaseSetup::run(Effects& out) {
  if (progress_.running.empty() || std::exchange(started_, true)) return;
  out.info("the first set-up of the database: " + progress_.running);
  out.push(RunSetupStep{progress_.running});
}

void DatabaseSetup::handle(const Now& now, const SetupStepEnded& ended) {
  if (ended.step != work_.step) return;  // it has counted as interrupted, and another step has begun
  work_.error = ended.error;
  pause_ = ended.error.empty() ? Duration::zero() : std::clamp<Duration>(pause_ * 2, kEvery, kLongestPause);
  pause_ends_ = now.boot + pause_;
  next_ = TimePoint{};
}

std::string DatabaseSetup::problem(const Observation& observed) const {
  if (progress_.error.empty()) return "";
  const SetupStep* step = find(observed.config.setup, progress_.failed);
  const std::string what = "the first set-up of the database stopped at " + progress_.failed + ": " + progress_.error;
  if (step != nullptr && step->repeatable) return what + ". It is tried again within 30 s";
  return what +
         ". What comes after it was not run. The file is run again once it has changed; or do the rest by hand, and then: etcdctl del " +
         record::setup_key(observed.config.app);
}

std::optional<Activity> DatabaseSetup::doing(const Observation& observed) const {
  if (progress_.running.empty()) return std::nullopt;
  return Activity{"setting up the database", progress_.running + " on " + observed.name_of(progress_.node)};
}

}  // namespace fluxpg::supervisor
