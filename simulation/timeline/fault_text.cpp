#include "simulation/timeline/fault_text.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace fluxpg::timeline {

namespace {

// "%" is replaced by the nodes, and "&" by their peers.
constexpr std::pair<const char*, const char*> kTexts[] = {
    {"node-starts", "% starts"},
    {"node-starts-unlisted", "% starts, and Flux does not list it"},
    {"node-goes-on", "% runs again"},
    {"bad-links", "links of % slow and lossy"},
    {"host-vanishes", "% loses power"},
    {"container-killed", "% killed"},
    {"container-recreated", "container of % recreated"},
    {"planned-stop", "% stopped by an operator"},
    {"daemon-killed", "fluxpgd on % killed"},
    {"daemon-crashes-at-action", "fluxpgd on % crashes"},
    {"daemon-crashes-after-persist", "fluxpgd on % crashes"},
    {"daemon-hangs", "fluxpgd on % frozen"},
    {"etcd-killed", "etcd on % killed"},
    {"etcd-keeps-dying", "etcd on % dies at each start"},
    {"etcd-hangs", "etcd on % frozen"},
    {"processes-stopped", "% frozen"},
    {"short-stop", "% frozen for a moment"},
    {"slow-process", "% has too little CPU time"},
    {"machine-suspended", "machine of % suspended"},
    {"disk-lost", "% loses its disk"},
    {"etcd-volume-lost", "% loses its etcd data"},
    {"old-disk-copy", "% starts with an old copy of its disk"},
    {"disk-hangs", "disk of % hangs"},
    {"disk-fills", "disk of % full"},
    {"disk-read-only", "disk of % read-only"},
    {"postgres-hangs", "a process of PostgreSQL on % frozen"},
    {"file-damaged", "a file of % damaged"},
    {"file-emptied", "a file of % emptied"},
    {"app-renewed", "Flux restarts % at once"},
    {"app-restarted", "Flux restarts %"},
    {"app-redeployed", "Flux replaces %"},
    {"app-updated", "Flux replaces and restarts %"},
    {"app-wiped", "Flux deletes the volumes of %"},
    {"app-installed", "Flux installs %"},
    {"app-removed", "Flux stops and deletes %"},
    {"app-killed", "Flux kills and deletes %"},
    {"instances-set", "the number of instances changes"},
    {"twin-starts", "% starts behind the address of &"},
    {"router-stops", "ports of % closed"},
    {"postgres-port-closed", "PostgreSQL's port on % closed"},
    {"leader-key-deleted", "leader key in etcd deleted"},
    {"switchover-asked", "operator: fluxpgctl switchover %"},
    {"router-rewrites", "router of % rewrites source addresses"},
    {"clients-cut-off", "clients cut off"},
    {"slow-disk", "slow disk on %"},
    {"address-changes", "% gets another address"},
    {"postgres-falls-behind", "PostgreSQL on % lacks the latest writes"},
    {"postgres-data-replaced", "PostgreSQL data on % replaced"},
    {"postgres-leads", "PostgreSQL on % becomes primary"},
    {"clock-jumps-ahead", "clock of % jumps ahead by an hour"},
    {"clock-jumps-back", "clock of % jumps back by a day"},
    {"boot-clock-leaps", "uptime clock of % jumps ahead"},
    {"host-cut-off", "% cut off from &"},
    {"group-cut-off", "% cut off from the rest"},
    {"minority-cut-off", "two nodes cut off from the rest"},
    {"one-link-cut", "a link of % cut"},
    {"one-way-cut", "% does not reach &"},
    {"gossip-cut-off", "gossip between % and & blocked"},
    {"gossip-one-way-cut", "gossip from % to & blocked"},
    {"deaf", "% receives nothing"},
    {"mute", "% sends nothing"},
    {"chain", "each node reaches only its neighbours"},
    {"links-heal", "all links work again"},
    {"slow-host", "slow network on %"},
    {"lossy-host", "% loses a third of its gossip"},
    {"doubling-host", "% sends half of its gossip twice"},
    {"reordering-host", "gossip of % arrives late and out of order"},
    {"one-way-loss", "a link of % loses half of its packets"},
    {"slow-etcd", "slow etcd on %"},
    {"very-slow-etcd", "very slow etcd on %"},
    {"lost-answers", "% loses a third of etcd's answers"},
    {"etcd-applies-late", "etcd on % lags behind"},
    {"etcd-falls-behind", "etcd on % gets no updates"},
    {"leader-churn", "etcd changes its leader every few seconds"},
    {"api-down", "Flux API down"},
    {"api-hangs", "Flux API does not answer"},
    {"api-empty", "Flux API lists no node"},
    {"api-half", "Flux API lists only half of the nodes"},
    {"api-error", "Flux API returns errors"},
    {"api-html", "Flux API returns an HTML page"},
    {"api-502", "Flux API returns HTTP 502"},
    {"api-truncated", "Flux API truncates its answers"},
    {"api-duplicates", "Flux API lists each node twice"},
    {"api-foreign-row", "Flux API lists a node of another app"},
    {"api-bad-row", "Flux API lists a node without address"},
    {"api-null", "Flux API returns no list"},
    {"api-not-text", "Flux API returns invalid text"},
    {"api-too-many-rows", "Flux API lists 1000 nodes too many"},
    {"api-slow", "Flux API answers late"},
    {"backend-lost-a-row", "one Flux server does not list %"},
    {"backend-stale", "one Flux server returns old data"},
    {"backend-never-lists", "one Flux server never lists %"},
    {"stranger-listed", "Flux lists an address without a node"},
    {"live-unlisted", "Flux no longer lists %"},
    {"row-removed", "Flux no longer lists %"},
    {"row-appears", "Flux lists %"},
    {"evictions-paused", "operator: fluxpgctl evictions pause"},
    {"patroni-paused", "operator: patronictl pause"},
    {"node-leaves", "operator: fluxpgctl leave on %"},
    {"leave-cancelled", "operator: fluxpgctl leave --cancel on %"},
    {"found-without", "operator: bootstrap without &"},
    {"new-database", "operator: fluxpgctl found --new-database on %"},
    {"recover", "operator: fluxpgctl recover on %"},
    {"rejoin", "operator: fluxpgctl recover --rejoin on %"},
    {"removed-by-hand", "operator: etcdctl member remove %"},
    {"learner-added-by-hand", "operator: etcdctl member add --learner"},
    {"record-forged", "forged decision: remove %"},
    {"remover-key-overwritten", "remover key in etcd overwritten"},
};

}  // namespace

std::string listed(const std::vector<std::string>& names) {
  std::string all;
  for (std::size_t i = 0; i < names.size(); ++i)
    all += (i == 0 ? "" : i + 1 == names.size() ? " and " : ", ") + names[i];
  return all;
}

std::string fault_text(const std::string& fault, const std::vector<std::string>& on,
                       const std::vector<std::string>& to) {
  const auto found = std::find_if(std::begin(kTexts), std::end(kTexts),
                                  [&fault](const auto& each) { return fault == each.first; });
  if (found == std::end(kTexts))
    return fault + (on.empty() ? "" : " on " + listed(on));
  std::string out;
  for (const char c : std::string(found->second)) {
    if (c == '%') {
      out += on.empty() ? "a node" : listed(on);
    } else if (c == '&') {
      out += to.empty() ? "all others" : listed(to);
    } else {
      out += c;
    }
  }
  return out;
}

}  // namespace fluxpg::timeline
