#include "simulation/harness/containers/containers.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <fstream>

#include "base/ids.hpp"
#include "simulation/harness/containers/failure.hpp"
#include "simulation/harness/containers/flux_app.hpp"

namespace fluxpg::harness {

namespace {

constexpr const char* kPostgresVolume = "/var/lib/postgresql/data";
constexpr const char* kEtcdVolume = "/var/lib/etcd";
constexpr const char* kStart =
    "printf %s \"$SETTINGS\" > /etc/fluxpg/fluxpg.yml && unset SETTINGS && exec "
    "/usr/local/bin/entrypoint";

// The settings file is YAML, and JSON is valid YAML. The quick times equal those of
// tests/integration. An eviction then takes 20 s instead of 80 s.
std::string settings(bool quick) {
  const std::string poll = quick ? "2s" : "10s";
  const std::string text =
      R"({"log":{"file":"/var/log/supervisor/updater.out.log"},"flux":{"poll_period":")" + poll +
      "\"}";
  if (!quick)
    return text + "}";
  return text + R"(,"listing":{"absence_window":"10s"},)" +
         R"("rules":{"dead_for_unlisted":"5s","dead_for_listed":"15s","replacement_wait":"15s","identity_wait":"1s",)" +
         R"("best_copy_wait":"60s"}})";
}

// Flux allows 100,000 open files, but a container cannot have more than this machine allows.
std::string open_files() {
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  return "--ulimit=nofile=" + std::to_string(std::min<rlim_t>(limit.rlim_max, 100'000));
}

}  // namespace

Containers::Containers(const Sandbox& sandbox, Machines& machines, PacketFilter& filter,
                       NodeOptions options)
    : sandbox_(sandbox),
      machines_(machines),
      filter_(filter),
      options_(std::move(options)),
      hosts_(machines.size()) {
  if (!options_.hosts.flux)
    return;
  if (options_.hosts.disk == 0)
    options_.hosts.disk = flux_app().disk_megabytes;
  for (Machine& machine : machines_)
    machine.mapped = flux_app().ports;
}

Containers::~Containers() {
  for (std::size_t node = 0; node < hosts_.size(); ++node) {
    disk(node).thaw();
    save_logs(node);
  }
}

void Containers::save_logs(std::size_t node) const {
  if (options_.logs.empty() || !hosts_[node].made)
    return;
  const std::string folder =
      options_.logs + "/" + machines_[node].name + "." + std::to_string(hosts_[node].containers);
  run({"mkdir", "-p", folder});
  run({"docker", "cp", machines_[node].container + ":/var/log/supervisor/.", folder});
}

std::string Containers::keep_logs() {
  if (options_.logs.empty())
    options_.logs = "/var/tmp/" + sandbox_.network() + "-logs";
  run({"mkdir", "-p", options_.logs});
  constexpr const char* kState =
      "fluxpgctl status; patronictl list; etcdctl get --prefix /service/; cat /etc/hosts; "
      "psql -U postgres -xc 'TABLE pg_stat_replication' -c 'TABLE pg_replication_slots' -c 'SHOW "
      "synchronous_standby_names'";
  for (std::size_t node = 0; node < hosts_.size(); ++node) {
    if (machines_[node].init != 0)
      std::ofstream(options_.logs + "/" + machines_[node].name + ".txt")
          << exec(node, {"sh", "-c", kState}).out;
  }
  return options_.logs;
}

const Router& Containers::router(std::size_t node) {
  if (!hosts_[node].router)
    hosts_[node].router.emplace(sandbox_, machines_[node], options_.image, public_address(node));
  return *hosts_[node].router;
}

std::string Containers::volume(std::size_t node, const std::string& path) const {
  const std::string name = path == kPostgresVolume ? "postgres" : path.substr(path.rfind('/') + 1);
  return options_.hosts.disk > 0 ? (disk(node).folder() / name).string()
                                 : machines_[node].container + "-" + name;
}

Words Containers::make_volumes(std::size_t node) const {
  const Words make_folder = {"mkdir", "-p", "-m", "0777"};
  Words make_volume = {"docker", "volume", "create"};
  append(make_volume, Sandbox::label());
  Words mounts;
  const auto mount = [&mounts](Words make, const std::string& source, const std::string& path) {
    make.push_back(source);
    must_run(make);
    append(mounts, {"-v", source + ":" + path});
  };
  if (options_.hosts.disk > 0)
    disk(node).make(options_.hosts.disk);
  for (const std::string& path :
       options_.hosts.flux ? flux_app().volumes : Words{kPostgresVolume, kEtcdVolume})
    mount(options_.hosts.disk > 0 ? make_folder : make_volume, volume(node, path), path);
  if (options_.hosts.backups)
    mount(make_folder, Sandbox::folder() + "/backups", "/" + std::string(kApp));
  for (const std::string& file : options_.files)
    append(mounts, {"-v", file});
  return mounts;
}

// Of two values for one name, the later one counts.
Words Containers::variables(std::size_t node) const {
  const std::string address = public_address(node);
  Words all = {"APP_NAME=" + std::string(kApp), "ADVERTISE_ADDRESS=" + address};
  if (options_.hosts.flux) {
    all = flux_app().environment;
    append(all, {"FLUX_APP_NAME=" + std::string(kApp), "FLUX_NODE_HOST_IP=" + address,
                 "POSTGRES_PASSWORD=harness-application"});
  }
  append(all, {"FLUX_API_URL=http://" + sandbox_.subnet() + "2:" + std::to_string(Ports::kFluxApi),
               "POSTGRES_SUPERUSER_PASSWORD=" + std::string(kPassword),
               "POSTGRES_REPLICATION_PASSWORD=harness-replication",
               "EVICTIONS=" + std::string(options_.shadow.count(node) > 0 ? "shadow" : "enforce"),
               "SETTINGS=" + settings(options_.quick)});
  if (options_.hosts.backups)
    all.emplace_back("BACKUP_TYPE=posix");
  append(all, options_.environment);
  return all;
}

void Containers::create(std::size_t node) {
  const Machine& machine = machines_[node];
  Words command = {"docker", "create", "--name", machine.container};
  append(command, Sandbox::label());
  append(command, make_volumes(node));
  if (options_.hosts.flux) {
    router(node);
    append(command, Router::node_options());
    append(command, flux_app().limits);
    command.push_back(open_files());
  } else {
    append(command, {"--network", sandbox_.network(), "--ip", machine.address()});
  }
  for (const std::string& each : variables(node))
    append(command, {"-e", each});
  append(command, {options_.image, "sh", "-c",
                   "trap exit TERM; " +
                       (options_.hosts.flux ? Router::wait_for_link() + "; " : "") + kStart});
  must_run(command);
  if (options_.hosts.processor > 0)
    limit_processor({node}, 0);
  hosts_[node].made = true;
  ++hosts_[node].containers;
}

void Containers::start(const Nodes& nodes) {
  Words names;
  for (const std::size_t node : nodes) {
    if (!hosts_[node].made)
      create(node);
    names.push_back(machines_[node].container);
  }
  Words command = {"docker", "start"};
  append(command, names);
  must_run(command);
  Words inspect = {"docker", "inspect", "-f", "{{.State.Pid}}"};
  append(inspect, names);
  const auto pids = lines_of(must_run(inspect));
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const auto init = static_cast<pid_t>(number_from_decimal(pids.at(i)).value_or(0));
    if (machines_[nodes[i]].init.exchange(init) == init)
      continue;
    filter_.restore(nodes[i]);
    if (options_.hosts.flux)
      router(nodes[i]).connect(init);
  }
}

void Containers::kill(const Nodes& nodes) {
  Words command = {"docker", "kill"};
  for (const std::size_t node : nodes) {
    if (machines_[node].init == 0)
      continue;
    machines_[node].init = 0;
    disk(node).thaw();
    command.push_back(machines_[node].container);
  }
  if (command.size() > 2)
    must_run(command);
}

void Containers::disconnect(std::size_t node) {
  if (options_.hosts.flux)
    return router(node).go_silent();
  if (machines_[node].init == 0)
    return;
  for (const char* chain : {"INPUT", "OUTPUT"})
    must_run({"nsenter", "-t", std::to_string(machines_[node].init), "-n", "iptables", "-w", "10",
              "-I", chain, "-j", "DROP"});
}

bool Containers::stop(std::size_t node, std::optional<Duration> time) {
  const Duration given = time.value_or(options_.hosts.flux ? kFluxStop : seconds(100));
  disk(node).thaw();
  must_run(
      {"docker", "stop", "-t", std::to_string(to_ms(given) / 1000), machines_[node].container});
  machines_[node].init = 0;
  return must_run({"docker", "inspect", "-f", "{{.State.ExitCode}}", machines_[node].container}) !=
         "137";
}

void Containers::remove(std::size_t node) {
  machines_[node].init = 0;
  disk(node).thaw();
  save_logs(node);
  if (std::exchange(hosts_[node].made, false))
    must_run({"docker", "rm", "-f", machines_[node].container});
}

void Containers::lose_volume(std::size_t node, const std::string& path) {
  remove(node);
  must_run(options_.hosts.disk > 0 ? Words{"rm", "-rf", volume(node, path)}
                                   : Words{"docker", "volume", "rm", "-f", volume(node, path)});
}

void Containers::lose_etcd_volume(std::size_t node) {
  lose_volume(node, kEtcdVolume);
}
void Containers::lose_postgres_volume(std::size_t node) {
  lose_volume(node, kPostgresVolume);
}

void Containers::uninstall(std::size_t node) {
  lose_etcd_volume(node);
  lose_postgres_volume(node);
}

void Containers::put_behind(std::size_t node, std::optional<std::size_t> other) {
  if (const auto old = std::exchange(hosts_[node].router, std::nullopt))
    old->remove();
  hosts_[node].behind = other;
}

void Containers::move(std::size_t node) {
  remove(node);
  if (const auto old = std::exchange(hosts_[node].router, std::nullopt))
    old->remove();
  const auto is_used = [this](int host) {
    return std::ranges::any_of(machines_,
                               [host](const Machine& each) { return each.host == host; });
  };
  while (is_used(next_address_))
    next_address_ = next_address_ == kLastNewAddress ? kFirstNewAddress : next_address_ + 1;
  filter_.follow(node, [&] { machines_[node].host = next_address_; });
}

void Containers::limit_processor(const Nodes& nodes, double share) {
  if (share <= 0)
    share = static_cast<double>(options_.hosts.processor) / 100;
  if (share <= 0 && options_.hosts.flux)
    share = flux_app().processors;
  constexpr int kPeriod = 100'000;  // microseconds
  Words command = {"docker", "update", "--cpu-period", std::to_string(kPeriod), "--cpu-quota"};
  command.push_back(std::to_string(share > 0 ? static_cast<int>(share * kPeriod) : -1));
  for (const std::size_t node : nodes)
    command.push_back(machines_[node].container);
  must_run(command);
}

Output Containers::run_on_volumes(std::size_t node, const Words& command) const {
  Words words = {"docker",
                 "run",
                 "--rm",
                 "--network=none",
                 "--no-healthcheck",
                 "--volumes-from",
                 machines_[node].container};
  append(words, Sandbox::label());
  words.push_back(options_.image);
  append(words, command);
  return run(words);
}

void Containers::start_application(const Words& command) const {
  Words words = {
      "docker",          "run", "-d", "--name", sandbox_.network() + "-load", "--network",
      sandbox_.network()};
  append(words, Sandbox::label());
  append(words, {"--ip", sandbox_.subnet() + "3", "--no-healthcheck", "-e",
                 "PGPASSWORD=" + std::string(kPassword), options_.image});
  append(words, command);
  must_run(words);
}

void Containers::remove_application() const {
  must_run({"docker", "rm", "-f", "-v", sandbox_.network() + "-load"});
}

Output Containers::exec(std::size_t node, const Words& command, Duration deadline) const {
  Words words = {"docker", "exec", machines_[node].container};
  append(words, command);
  return run(words, deadline);
}

}  // namespace fluxpg::harness
