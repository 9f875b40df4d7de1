#include "supervisor/daemon/performers/etcd/etcd_process.hpp"

#include <unistd.h>

#include <cctype>
#include <chrono>
#include <filesystem>
#include <format>

#include "supervisor/daemon/config/render/etcd.hpp"
#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/volume/damaged_files.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::size_t kMaxSteps = 8;
constexpr Duration kStopPatience = seconds(30);
constexpr Duration kPatroniEndsWithin = seconds(80);  // supervisord kills it after 70 s
constexpr Duration kCheckStoppedEvery = milliseconds(200);
constexpr std::size_t kMaxSlug = 40;

constexpr Duration kSnapshotTakes = seconds(15);
constexpr Duration kRestoreTakes = seconds(60);
constexpr Duration kSmallTakes = seconds(30);

}  // namespace

std::string aside_name(const std::string& data_dir, WallPoint now, const std::string& why) {
  const std::chrono::sys_seconds at(seconds(unix_ms(now) / 1000));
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
  return std::format("{}.set-aside-{:%Y%m%dT%H%M%SZ}{}", data_dir, at,
                     slug.empty() ? "" : "-" + slug);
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

void EtcdProcess::when_stopped(const std::string& program, TimePoint give_up, const OnDone& then) {
  control_.programs([this, program, give_up, then](const Expected<Programs, RpcError>& programs) {
    if (process_of(programs, program).is_down())
      return then({});
    if (context_.now().boot >= give_up)
      return then(unexpected("supervisord does not report that " + program + " has stopped."));
    context_.later(kCheckStoppedEvery,
                   [this, program, give_up, then] { when_stopped(program, give_up, then); });
  });
}

void EtcdProcess::stop_and_wait(const OnDone& then) {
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

// Creates a new cluster from this node's data: takes a snapshot, restores it, and swaps the
// directories.
//
// All file names contain the token, so that a restarted daemon sees how far an earlier attempt
// came. The data directory is replaced only after the restored one is complete. If old data was
// moved aside with this token, the swap is done.
void EtcdProcess::begin(const supervisor::RestoreEtcd& order) {
  restore_ = order;
  if (is_there(ready()) || is_swapped())
    return swap();
  if (!is_there(data()))
    return end_restore(unexpected("there is no etcd data in " + data() + "."));
  snapshot();
}

// A Patroni that is still stopping could win an election by the restored keys, before they are
// corrected.
void EtcdProcess::stop_for_restore(const std::function<void()>& then) {
  const auto go_on = [this, then](const Done& stopped) {
    if (!stopped)
      return end_restore(stopped);
    then();
  };
  if (!context_.settings.patroni_manage)
    return stop_and_wait(go_on);
  control_.stop(kPatroniProgram, [this, go_on](const auto&) {
    when_stopped(kPatroniProgram, context_.now().boot + kPatroniEndsWithin,
                 [this, go_on](const Done& ended) {
                   if (!ended)
                     return end_restore(ended);
                   stop_and_wait(go_on);
                 });
  });
}

// Uses `etcdctl snapshot save` if etcd works. Without a majority, a restarted etcd accepts
// connections but never answers. Then its database file is copied after etcd has stopped, as etcd's
// documentation describes. Such a copy has no checksum.
void EtcdProcess::snapshot() {
  const Settings& s = context_.settings;
  const std::string endpoint =
      "--endpoints=http://" + s.etcd_local_address + ":" + std::to_string(s.ports.etcd_client);
  if (is_there(snapshot_file()))
    return restore(true);  // from an earlier attempt
  const std::vector<std::string> save{"etcdctl",  endpoint, "--command-timeout=10s",
                                      "snapshot", "save",   snapshot_file()};
  run_child(context_, {save, kSnapshotTakes, {}, output()}, [this](const Done& saved) {
    if (saved)
      return restore(true);
    context_.log.write(Level::kWarning, "etcd returned no snapshot (" + saved.error() +
                                            "), so its database is copied after it has stopped.");
    copy_stopped();
  });
}

void EtcdProcess::copy_stopped() {
  stop_for_restore([this] {
    child({"cp", "--", data() + "/member/snap/db", snapshot_file() + ".copy"}, kRestoreTakes,
          [this] { restore(false); });
  });
}

void EtcdProcess::restore(bool hash_check) {
  const supervisor::RunEtcd& run = restore_.run;
  const std::string made = ready() + "." + std::to_string(unix_ms(context_.now().wall));
  std::vector<std::string> command = {"etcdctl",
                                      "snapshot",
                                      "restore",
                                      snapshot_file() + (hash_check ? "" : ".copy"),
                                      "--name=" + run.name,
                                      "--initial-cluster=" + run.name + "=" + run.peer_url,
                                      "--initial-cluster-token=" + run.token,
                                      "--initial-advertise-peer-urls=" + run.peer_url,
                                      "--data-dir=" + made};
  if (!hash_check)
    command.emplace_back("--skip-hash-check");
  child(command, kRestoreTakes, [this, made] { give_to_etcd(made); });
}

void EtcdProcess::give_to_etcd(const std::string& made) {
  const std::string& user = context_.settings.etcd_user;
  const auto complete = [this, made] {
    if (const Done renamed = rename_durably(made, ready()); !renamed)
      return end_restore(renamed);
    swap();
  };
  if (::geteuid() != 0 || !user_named(user))
    return complete();
  child({"chown", "-R", user + ":", made}, kSmallTakes, complete);
}

bool EtcdProcess::is_swapped() const {
  const std::filesystem::path path(data());
  const std::string prefix = path.filename().string() + ".set-aside-";
  bool found = false;
  each_entry(path.parent_path(), [&](const std::filesystem::path& entry) {
    const std::string name = entry.filename();
    found = found || (name.starts_with(prefix) && name.ends_with(aside_mark()));
  });
  return found;
}

void EtcdProcess::swap() {
  stop_for_restore([this] {
    if (is_there(data()) && !is_swapped()) {
      const std::string to = aside_name(data(), context_.now().wall, aside_mark());
      if (const Done renamed = rename_durably(data(), to); !renamed)
        return end_restore(renamed);
      context_.log.write(Level::kWarning, "etcd's data was moved aside to " + to +
                                              ", because this node recovers the cluster.");
    }
    if (is_there(ready())) {
      if (const Done renamed = rename_durably(ready(), data()); !renamed)
        return end_restore(renamed);
    }
    if (!is_there(data()))
      return end_restore(unexpected(std::string("the restored data is missing.")));
    context_.log.write(Level::kWarning,
                       "etcd's snapshot was restored as a new cluster. The snapshot stays in " +
                           context_.settings.data_dir + ".");
    end_restore({});
  });
}

void EtcdProcess::child(const std::vector<std::string>& command, Duration deadline,
                        std::function<void()> then) {
  run_child(
      context_, {command, deadline, {}, output()},
      [this, then = std::move(then)](const Done& done) {
        if (!done)
          return end_restore(unexpected(done.error() + " Its output is in " + output() + "."));
        then();
      });
}

void EtcdProcess::end_restore(const Done& done) {
  context_.feed(supervisor::EtcdRestored{restore_.run.token, done ? "" : done.error()});
  finish();
}

}  // namespace fluxpg::daemon
