#include "supervisor/daemon/performers/etcd/etcd_restore.hpp"

#include <unistd.h>

#include <filesystem>

#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/performers/etcd/etcd_process.hpp"

namespace fluxpg::daemon {

namespace {
constexpr Duration kSnapshotTakes = seconds(15);
constexpr Duration kRestoreTakes = seconds(60);
constexpr Duration kSmallTakes = seconds(30);

}  // namespace

void EtcdRestore::run(const supervisor::RestoreEtcd& order, std::function<void(OnDone)> stop,
                      OnDone done) {
  order_ = order;
  stop_ = std::move(stop);
  done_ = std::move(done);
  if (is_there(ready()) || is_swapped())
    return swap();
  if (!is_there(data()))
    return fail("there is no etcd data in " + data() + ".");
  snapshot();
}

// Uses `etcdctl snapshot save` if etcd works. Without a majority, a restarted etcd accepts
// connections but never answers. Then its database file is copied after etcd has stopped, as etcd's
// documentation describes. Such a copy has no checksum.
void EtcdRestore::snapshot() {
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

void EtcdRestore::copy_stopped() {
  stop_([this](const Done& stopped) {
    if (!stopped)
      return fail(stopped.error());
    child({"cp", "--", data() + "/member/snap/db", snapshot_file() + ".copy"}, kRestoreTakes,
          [this] { restore(false); });
  });
}

void EtcdRestore::restore(bool hash_check) {
  const supervisor::RunEtcd& run = order_.run;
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

void EtcdRestore::give_to_etcd(const std::string& made) {
  const std::string& user = context_.settings.etcd_user;
  const auto complete = [this, made] {
    const auto renamed = rename_durably(made, ready());
    if (!renamed)
      return fail(renamed.error());
    swap();
  };
  if (::geteuid() != 0 || !user_named(user))
    return complete();
  child({"chown", "-R", user + ":", made}, kSmallTakes, complete);
}

bool EtcdRestore::is_swapped() const {
  const std::filesystem::path path(data());
  const std::string prefix = path.filename().string() + ".set-aside-";
  bool found = false;
  each_entry(path.parent_path(), [&](const std::filesystem::path& entry) {
    const std::string name = entry.filename();
    found = found || (name.starts_with(prefix) && name.ends_with(aside_mark()));
  });
  return found;
}

void EtcdRestore::swap() {
  stop_([this](const Done& stopped) {
    if (!stopped)
      return fail(stopped.error());
    if (is_there(data()) && !is_swapped()) {
      const std::string to = aside_name(data(), context_.now().wall, aside_mark());
      const auto renamed = rename_durably(data(), to);
      if (!renamed)
        return fail(renamed.error());
      context_.log.write(Level::kWarning, "etcd's data was moved aside to " + to +
                                              ", because this node recovers the cluster.");
    }
    if (is_there(ready())) {
      const auto renamed = rename_durably(ready(), data());
      if (!renamed)
        return fail(renamed.error());
    }
    if (!is_there(data()))
      return fail("the restored data is missing.");
    context_.log.write(Level::kWarning,
                       "etcd's snapshot was restored as a new cluster. The snapshot stays in " +
                           context_.settings.data_dir + ".");
    done_({});
  });
}

void EtcdRestore::child(const std::vector<std::string>& command, Duration deadline,
                        std::function<void()> next) {
  run_child(context_, {command, deadline, {}, output()},
            [this, next = std::move(next)](const Done& done) {
              if (!done)
                return fail(done.error() + " Its output is in " + output() + ".");
              next();
            });
}

void EtcdRestore::fail(const std::string& sentence) {
  done_(unexpected(sentence));
}

}  // namespace fluxpg::daemon
