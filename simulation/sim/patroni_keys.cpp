#include "simulation/sim/patroni_keys.hpp"

#include <nlohmann/json.hpp>
#include <sstream>

namespace fluxpg::simulation {

HostSet SyncKey::voters() const {
  HostSet all = standbys;
  if (leader)
    all.insert(*leader);
  return all;
}

std::optional<std::size_t> PatroniStore::etcd_for(std::size_t host) const {
  const auto answers = [&](std::size_t i) {
    if (!sim_.host(i).there || sim_.host(i).stopped || sim_.host(i).etcd_hangs ||
        !sim_.etcd().serves(i))
      return false;
    const auto identity = sim_.etcd().identity(i);
    return identity && identity->first == sim_.cluster()->id &&
           sim_.network().connects(host, i, Service::kEtcd);
  };
  if (!sim_.writable() || !sim_.host(host).there)
    return std::nullopt;
  if (answers(host))
    return host;
  for (std::size_t i = 0; i < sim_.hosts(); ++i) {
    if (answers(i))
      return i;
  }
  return std::nullopt;
}

const etcd::KeyValue* PatroniStore::find(const std::string& name) const {
  const auto found = sim_.cluster()->keys.find(prefix_ + name);
  return found == sim_.cluster()->keys.end() ? nullptr : &found->second;
}

const PatroniKeys& PatroniStore::read() {
  const std::pair now{sim_.cluster()->id, sim_.cluster()->revision};
  if (now == read_at_)
    return keys_;
  PatroniKeys out;
  if (const auto* leader = find("leader")) {
    out.leader = index_of(leader->value);
    out.leader_revision = leader->mod_revision;
  }
  if (const auto* sync = find("sync")) {
    const bool known = now.first == read_at_.first && sync->mod_revision == keys_.sync_revision;
    out.sync = known ? keys_.sync : parse_sync(sync->value);
    out.sync_revision = sync->mod_revision;
  }
  for (std::size_t i = 0; i < sim_.hosts(); ++i) {
    if (!sim_.host(i).is_twin && find(member(i)) != nullptr)
      out.members.insert(i);
  }
  if (const auto* database = find("initialize"))
    out.database = database->value;
  if (const auto* history = find("history"))
    out.timeline = static_cast<std::uint32_t>(std::stoul(history->value));
  if (const auto* failover = find("failover")) {
    const auto request = nlohmann::json::parse(failover->value);
    out.candidate = index_of(request.value("member", ""));
    out.forced = !request.contains("leader");
  }
  read_at_ = now;
  return keys_ = std::move(out);
}

etcd::Put PatroniStore::put(const SyncKey& sync) const {
  std::string list;
  for (const std::size_t i : sync.standbys)
    list += (list.empty() ? "" : ",") + name_of(i);
  const nlohmann::json value = {{"leader", name_of(*sync.leader)},
                                {"sync_standby", list},
                                {"quorum", sync.quorum},
                                {"timeline", sync.timeline}};
  return put("sync", value.dump());
}

SyncKey PatroniStore::parse_sync(const std::string& value) const {
  const auto json = nlohmann::json::parse(value);
  SyncKey sync{index_of(json.value("leader", "")),
               {},
               json.value("quorum", std::size_t{0}),
               json.value("timeline", 0U)};
  std::istringstream list(json.value("sync_standby", ""));
  for (std::string name; std::getline(list, name, ',');)
    sync.standbys.insert(index_of(name));
  for (const std::string& name : json.value("absent", std::vector<std::string>{}))
    sync.absent.insert(index_of(name));
  return sync;
}

std::size_t PatroniStore::index_of(std::string_view name) const {
  const std::size_t host =
      name == record::kBackups ? sim_.hosts() + 1 : sim_.host_called(std::string(name));
  CHECK(name_of(host) == name);
  return host;
}

}  // namespace fluxpg::simulation
