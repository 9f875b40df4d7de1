#include "supervisor/daemon/performers/etcd/etcd_process.hpp"

#include <array>
#include <cctype>
#include <ctime>

#include "supervisor/daemon/config/render/etcd.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/volume/damaged_files.hpp"

namespace fluxpg::daemon {

using supervisor::Process;

namespace {

constexpr std::size_t kMaxSteps = 8;
constexpr Duration kStopPatience = seconds(30);
constexpr Duration kPatroniEndsWithin = seconds(80);  // supervisord kills it after 70 s
constexpr Duration kCheckStoppedEvery = milliseconds(200);
constexpr std::size_t kMaxSlug = 40;

bool has_ended(const Expected<Programs, RpcError>& programs, const std::string& program) {
  if (!programs)
    return false;  // unknown is not the same as stopped
  const auto found = programs->find(program);
  return found != programs->end() && (found->second.state == Process::State::kStopped ||
                                      found->second.state == Process::State::kExited);
}

}  // namespace

std::string aside_name(const std::string& data_dir, WallPoint now, const std::string& why) {
  const std::time_t at = unix_ms(now) / 1000;
  std::tm parts{};
  ::gmtime_r(&at, &parts);
  std::array<char, 32> date{};
  std::strftime(date.data(), date.size(), "%Y%m%dT%H%M%SZ", &parts);
  std::string slug;
  for (const char c : why) {
    if (slug.size() >= kMaxSlug)
      break;
    const bool plain = std::isalnum(static_cast<unsigned char>(c)) != 0;
    if (plain)
      slug += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (!plain && !slug.empty() && slug.back() != '-')
      slug += '-';
  }
  while (!slug.empty() && slug.back() == '-')
    slug.pop_back();
  return data_dir + ".set-aside-" + date.data() + (slug.empty() ? "" : "-" + slug);
}

// The agent repeats its order while it waits. Of two steps of the same
// kind in a row, only the later one counts.
void EtcdProcess::add(Step step) {
  if (!steps_.empty() && steps_.back().index() == step.index()) {
    steps_.back() = std::move(step);
  } else if (steps_.size() < kMaxSteps) {
    steps_.push_back(std::move(step));
  }
  next();
}

void EtcdProcess::next() {
  if (busy_ || steps_.empty())
    return;
  busy_ = true;
  const Step step = std::move(steps_.front());
  steps_.pop_front();
  std::visit([this](const auto& s) { begin(s); }, step);
}

void EtcdProcess::finish() {
  busy_ = false;
  next();
}

void EtcdProcess::fail(const std::string& sentence) {
  context_.log.write(Level::kError, sentence);
  steps_.clear();
  finish();
}

void EtcdProcess::begin(const supervisor::RunEtcd& run) {
  const Settings& s = context_.settings;
  const auto written =
      write_if_changed(s.etcd_config_file, render::etcd_yml(s, self_, run), s.etcd_user);
  if (!written)
    return fail("etcd is not started: " + written.error());
  control_.start(kEtcdProgram, [this](Expected<bool, RpcError> started) {
    if (!started && started.error().fault != kAlreadyStarted)
      return fail("etcd cannot be started: " + started.error().message);
    if (started)
      context_.log.write(Level::kInfo, "etcd has started.");
    finish();
  });
}

void EtcdProcess::begin(const supervisor::StopEtcd& stop) {
  control_.stop(kEtcdProgram, [this, why = stop.why](Expected<bool, RpcError> stopped) {
    if (!stopped && stopped.error().fault != kNotRunning)
      return fail("etcd cannot be stopped: " + stopped.error().message);
    if (stopped)
      context_.log.write(Level::kWarning, "etcd was stopped: " + why);
    finish();
  });
}

void EtcdProcess::begin(const supervisor::ArchiveEtcdData& aside) {
  when_stopped(kEtcdProgram, context_.now().boot + kStopPatience,
               [this, why = to_text(aside.why)](const Done& stopped) {
                 if (!stopped)
                   return fail("etcd's data was not moved aside: " + stopped.error());
                 rename(why);
               });
}

void EtcdProcess::when_stopped(const std::string& program, TimePoint give_up,
                               const EtcdRestore::OnDone& then) {
  control_.programs([this, program, give_up, then](const Expected<Programs, RpcError>& programs) {
    if (has_ended(programs, program))
      return then({});
    if (context_.now().boot >= give_up)
      return then(unexpected("supervisord does not report that " + program + " has stopped."));
    context_.later(kCheckStoppedEvery,
                   [this, program, give_up, then] { when_stopped(program, give_up, then); });
  });
}

void EtcdProcess::stop_and_wait(const EtcdRestore::OnDone& then) {
  control_.stop(kEtcdProgram, [this, then](Expected<bool, RpcError> stopped) {
    if (!stopped && stopped.error().fault != kNotRunning)
      return then(unexpected("etcd cannot be stopped: " + stopped.error().message));
    when_stopped(kEtcdProgram, context_.now().boot + kStopPatience, then);
  });
}

void EtcdProcess::begin(const supervisor::SetMembershipAside&) {
  stop_and_wait([this](Done done) {
    const Settings& s = context_.settings;
    if (done)
      done = note_repair(s, Repaired::kMembership, context_.now().wall);
    if (done && set_aside(s.etcd_data_dir).directories >= kMostAside)
      done = unexpected(std::string("delete old directories of etcd first."));
    if (!done)
      return fail("etcd's data was not moved aside: " + done.error());
    const std::string suffix = aside_name("", context_.now().wall, "damaged");
    done = set_membership_aside(s, suffix);
    if (done)
      set_on_trial(s, Repaired::kMembership, true);
    identity_is_gone_ = true;  // after an error, too: the next start finds out what is left
    context_.log.write(Level::kWarning,
                       done ? "etcd's data, the key and the state were moved aside to *" + suffix +
                                  ". fluxpgd restarts as a new node."
                            : done.error());
  });
}

void EtcdProcess::begin(const supervisor::RestoreEtcd& order) {
  // A Patroni that is still stopping could win an election by the restored keys, before they are
  // corrected.
  const auto stop = [this](const EtcdRestore::OnDone& then) {
    if (!context_.settings.patroni_manage)
      return stop_and_wait(then);
    control_.stop(kPatroniProgram, [this, then](const auto&) {
      when_stopped(kPatroniProgram, context_.now().boot + kPatroniEndsWithin,
                   [this, then](const Done& ended) {
                     if (!ended)
                       return then(ended);
                     stop_and_wait(then);
                   });
    });
  };
  restore_.run(order, stop, [this, token = order.run.token](const Done& done) {
    context_.feed(supervisor::EtcdRestored{token, done ? "" : done.error()});
    finish();
  });
}

void EtcdProcess::rename(const std::string& why) {
  const std::string from = context_.settings.etcd_data_dir;
  if (!is_there(from))
    return finish();
  if (set_aside(from).directories >= kMostAside) {
    return fail("etcd's data was not moved aside, because " + std::to_string(kMostAside) +
                " old directories exist already. Delete those that you no longer need.");
  }
  const std::string to = aside_name(from, context_.now().wall, why);
  const auto renamed = rename_durably(from, to);
  if (!renamed)
    return fail(renamed.error());
  context_.log.write(Level::kWarning, "etcd's data was moved aside to " + to + ": " + why);
  finish();
}

}  // namespace fluxpg::daemon
