#include "supervisor/core/postgres/database/database_setup.hpp"

#include <algorithm>

#include "base/search.hpp"

namespace fluxpg::supervisor {

using record::SetupProgress;

namespace {

constexpr Duration kEvery = seconds(1);
constexpr Duration kLongestPause = seconds(30);  // after a failed step; it doubles from kEvery
constexpr Duration kAnswerWithin = seconds(3);

const SetupStep* find(const std::vector<SetupStep>& steps, const std::string& name) {
  return find_where(steps, [&](const SetupStep& step) { return step.name == name; });
}

bool is_repeatable(const std::vector<SetupStep>& steps, const std::string& name) {
  const SetupStep* step = find(steps, name);
  return step != nullptr && step->repeatable;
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
  if (is_stopped(progress, steps))
    return progress;
  // Earlier releases do not record what they begin, so this node's file must stand for it.
  const bool has_begun_content = progress.failed.empty() && !progress.content.empty();
  const SetupStep* step = find(steps, name);
  if (!has_begun_content)
    progress.content = step == nullptr ? "" : step->content;
  progress.failed = name;
  progress.error = std::move(error);
  std::erase_if(progress.done, [&](const std::string& each) { return is_repeatable(steps, each); });
  return progress;
}

// A script may write files into the folder, and these must not become steps. So steps come and go
// only after a failure.
void refresh(std::vector<SetupStep>& steps, const std::vector<SetupStep>& found,
             const SetupProgress& progress) {
  if (!progress.failed.empty()) {
    steps = found;
    return;
  }
  for (SetupStep& step : steps) {
    if (const SetupStep* present = find(found, step.name))
      step.content = present->content;
  }
}

}  // namespace

std::optional<SetupProgress> next_progress(SetupProgress progress,
                                           const std::vector<SetupStep>& steps, const NodeId& self,
                                           const SetupWork& work) {
  if (!progress.running.empty()) {
    const bool own = progress.node == self && progress.running == work.step;
    if (own && !work.error)
      return std::nullopt;
    if (own && !work.error->empty())
      return fail(std::move(progress), steps, *work.error);
    if (own) {
      if (progress.failed.empty() || progress.failed == progress.running)
        progress.failed = progress.content = progress.error = "";
      progress.done.push_back(std::exchange(progress.running, ""));
      return progress;
    }
    // Another node is the primary now, or the daemon was restarted. The file may have run in part.
    if (!is_repeatable(steps, progress.running))
      return fail(std::move(progress), steps, "it was interrupted, and may have been run in part");
  }
  if (find(steps, progress.failed) == nullptr)
    progress.failed = progress.content = progress.error = "";
  const auto is_done = [&](const SetupStep& step) { return contains(progress.done, step.name); };
  const auto next = std::ranges::find_if_not(steps, is_done);
  if (next == steps.end()) {
    progress.finished = true;
    progress.running.clear();
    return progress;
  }
  if (!next->repeatable && is_stopped(progress, steps))
    return std::nullopt;
  // A failure must name the content that has run. By then the file may have changed, and another
  // node may record the failure.
  if (!next->repeatable) {
    progress.failed = progress.error = "";
    progress.content = next->content;
  }
  progress.running = next->name;
  progress.node = self;
  return progress;
}

void DatabaseSetup::tick(const Now& now, const Observation& observed, Effects& out) {
  if (!steps_)
    steps_ = observed.config.setup;
  primary_ = observed.postgres.role == PostgresRole::kPrimary;
  const bool concerned = primary_ || is_closed_ || !work_.step.empty() || !steps_->empty();
  if (is_settled() || !concerned || !observed.config.runs_patroni ||
      !observed.view.patroni_initialized() || now.boot < next_)
    return;
  // A read from before the last write would begin the same step again.
  if (asking_)
    return;
  asking_ = true;
  pauses_ = now.boot < pause_ends_;
  next_ = now.boot + kEvery;
  out.ask(Step::kRead, observed.view.voter(),
          etcd::Range{.key = record::setup_key(observed.config.app), .limit = 1}, kAnswerWithin);
}

void DatabaseSetup::handle(const Observation& observed, SetupProgressStep step,
                           const etcd::Result& result, Effects& out) {
  asking_ = false;
  if (!result || !steps_)
    return;  // tick() reads it again
  if (step == Step::kRead) {
    if (const auto* range = etcd::answer_as<etcd::RangeResult>(result))
      read(observed, *range, out);
  } else if (const auto* txn = etcd::answer_as<etcd::TxnResult>(result);
             txn != nullptr && txn->succeeded) {
    progress_ = writing_;
    next_ = TimePoint{};
    run(out);
  }
}

void DatabaseSetup::read(const Observation& observed, const etcd::RangeResult& range,
                         Effects& out) {
  const auto progress = range.kvs.empty() ? SetupProgress{true, {}}
                                          : record::setup_from_json(range.kvs.front().value);
  progress_ = progress
                  ? *progress
                  : SetupProgress{false, {}, "", {}, "its record in etcd", "", progress.error()};
  has_read_ = true;
  has_key_ = !range.kvs.empty();
  const std::string stopped = problem(observed);
  if (!stopped.empty() && stopped != told_)
    out.warn(stopped);
  told_ = stopped;
  const bool own =
      progress_.node == observed.self() && progress_.running == work_.step && !work_.step.empty();
  // Of a file that this node has begun, even before a restart, the record has the content.
  const bool has_begun = progress_.node == observed.self() && !progress_.running.empty();
  if (progress_.failed.empty())
    before_failure_ = has_begun ? std::vector<SetupStep>{} : *steps_;
  if (own && !started_)
    return run(out);  // the answer to the write was lost
  if (is_settled() || !progress || !(primary_ || own))
    return;
  if (!has_key_)
    return admit(out);
  advance(observed, range.kvs.front(), out);
}

void DatabaseSetup::advance(const Observation& observed, const etcd::KeyValue& stored,
                            Effects& out) {
  std::vector<SetupStep> steps = *steps_;
  // If etcd's data was lost, the set-up counts as finished, and nobody knows which files have run.
  // The other steps can be made up for.
  if (progress_.finished)
    std::erase_if(steps, [](const SetupStep& step) { return !step.repeatable; });
  const auto next = next_progress(progress_, steps, observed.self(), work_);
  if (!next)
    return;
  if (progress_.finished && next->running.empty() && *next == progress_)
    return admit(out);
  if (!next->running.empty()) {
    if (pauses_)
      return;
    if (!is_repeatable(steps, next->running) && lacks_correction())
      return;
    work_ = {next->running, std::nullopt};
    started_ = false;
  }
  writing_ = *next;
  asking_ = true;
  const std::string key = record::setup_key(observed.config.app);
  out.ask(Step::kWrite, observed.view.voter(),
          etcd::Txn{{etcd::unchanged(key, stored.mod_revision)},
                    {etcd::Put{key, record::to_json(writing_), {}}}},
          kAnswerWithin);
}

// This node's file may have differed all along from the one that has failed on another node. That
// is no correction.
bool DatabaseSetup::lacks_correction() const {
  const SetupStep* failed = find(*steps_, progress_.failed);
  return failed != nullptr && !failed->repeatable && contains(before_failure_, *failed);
}

void DatabaseSetup::run(Effects& out) {
  if (progress_.running.empty() || started_)
    return;
  started_ = true;
  out.info("the first set-up of the database: " + progress_.running);
  out.push(RunSetupStep{progress_.running});
}

void DatabaseSetup::admit(Effects& out) {
  if (!primary_ || pauses_ || admits_ || !doubt().empty())
    return;
  admits_ = true;
  out.info(std::string("the first set-up of the database: ") + kAdmitClients);
  out.push(RunSetupStep{kAdmitClients});
}

std::string DatabaseSetup::doubt() const {
  // An operator who deletes the key takes the database as it is.
  if (!is_closed_ || !has_key_ || !progress_.finished)
    return "";
  if (is_restored_)
    return "the database comes from a backup of a time before its set-up had ended";
  const auto is_unrecorded = [&](const SetupStep& step) {
    return !step.repeatable && !contains(progress_.done, step.name);
  };
  const SetupStep* file = find_where(*steps_, is_unrecorded);
  return file == nullptr ? "" : "etcd has no record of whether " + file->name + " has run";
}

void DatabaseSetup::handle(const Now& now, const SetupStepEnded& ended) {
  if (ended.step == kAdmitClients) {
    admits_ = false;
    admit_error_ = ended.error;
    if (ended.error.empty())
      is_closed_ = false;
  } else if (ended.step == work_.step) {
    work_.error = ended.error;
  } else {
    return;  // it has counted as interrupted, and another step has begun
  }
  pause_ = ended.error.empty() ? Duration::zero()
                               : std::clamp<Duration>(pause_ * 2, kEvery, kLongestPause);
  pause_ends_ = now.boot + pause_;
  next_ = TimePoint{};
}

void DatabaseSetup::handle(const SetupSeen& seen) {
  if (seen.is_closed && !is_closed_)
    next_ = TimePoint{};
  is_closed_ = seen.is_closed;
  is_restored_ = seen.is_restored;
  if (steps_)
    refresh(*steps_, seen.steps, progress_);
}

std::string DatabaseSetup::problem(const Observation& observed) const {
  if (!has_read_ || is_settled())
    return "";
  const std::string by_hand =
      "by hand, and then: etcdctl del " + record::setup_key(observed.config.app);
  if (const std::string why = doubt(); !why.empty())
    return "the first set-up of the database may be incomplete, because " + why +
           ". Clients stay out. Check the data, do the rest " + by_hand;
  if (progress_.error.empty()) {
    if (admit_error_.empty() || !primary_)
      return "";
    return "the first set-up of the database is done, but clients could not be admitted: " +
           admit_error_ + ". It is tried again within 30 s";
  }
  const std::string what = "the first set-up of the database stopped at " + progress_.failed +
                           ": " + progress_.error + (is_closed_ ? ". Clients stay out" : "");
  if (is_repeatable(*steps_, progress_.failed))
    return what + ". It is tried again within 30 s";
  // Release 0.4.0 has admitted clients, and a file could now destroy their data.
  if (!is_closed_)
    return what + ". What comes after it was not run. Do the rest " + by_hand;
  return what +
         ". What comes after it was not run. The file is run again once it has changed; or do the "
         "rest " +
         by_hand;
}

std::string DatabaseSetup::unfinished(const Observation& observed) const {
  const bool has_work = has_read_ && !progress_.finished && !steps_->empty();
  if (!(is_closed_ || has_work) || !problem(observed).empty())
    return "";
  if (progress_.finished)
    return "the first set-up of the database has run, and the primary has not admitted clients yet";
  const std::string step = progress_.running.empty() ? "" : " (" + progress_.running + ")";
  return "the first set-up of the database is under way" + step +
         ", and clients are admitted when it is done";
}

std::optional<Activity> DatabaseSetup::doing(const Observation& observed) const {
  if (progress_.running.empty())
    return std::nullopt;
  return Activity{"setting up the database",
                  progress_.running + " on " + observed.name_of(progress_.node)};
}

}  // namespace fluxpg::supervisor
