#include "simulation/scenario/words.hpp"

#include "base/check.hpp"

namespace fluxpg::scenario {

std::string to_text(Need need) {
  switch (need) {
    case Need::kProcessControl:
      return "process control";
    case Need::kPacketFilter:
      return "packet filter";
    case Need::kPacketRelay:
      return "packet relay";
    case Need::kFluxMock:
      return "flux mock";
    case Need::kDisk:
      return "disk";
    case Need::kClock:
      return "clock";
    case Need::kEtcdClient:
      return "etcd client";
    case Need::kStatusSocket:
      return "status socket";
    case Need::kAddresses:
      return "addresses";
    case Need::kVirtualTime:
      return "virtual time";
    case Need::kContainers:
      return "containers";
    case Need::kOwnDisk:
      return "own disks";
    case Need::kFluxHosts:
      return "Flux hosts";
  }
  CHECK(false);
}

std::string to_text(const std::set<Need>& needs) {
  std::vector<std::string> texts;
  for (const Need need : needs)
    texts.push_back(to_text(need));
  return listed(texts);
}

std::string listed(const std::vector<std::string>& names) {
  std::string all;
  for (const std::string& name : names)
    all += (all.empty() ? "" : ", ") + name;
  return all;
}

namespace {

const std::set<Need> kProcess{Need::kProcessControl};
const std::set<Need> kFilter{Need::kPacketFilter};
const std::set<Need> kRelay{Need::kPacketRelay};
const std::set<Need> kMock{Need::kFluxMock};
const std::set<Need> kOnFlux{Need::kProcessControl, Need::kDisk, Need::kFluxMock};
const std::set<Need> kVirtual{Need::kVirtualTime};
const std::set<Need> kReal{Need::kContainers};
const std::set<Need> kRealDisk{Need::kContainers, Need::kOwnDisk};

FaultWord of_nodes(const char* name, const char* what, std::set<Need> needs) {
  return {name, what, std::move(needs)};
}
FaultWord at_once(const char* name, const char* what, std::set<Need> needs) {
  return {name, what, std::move(needs), true, false, false};
}
FaultWord of_links(const char* name, const char* what) {
  return {name, what, kFilter, true, true};
}
FaultWord of_all(const char* name, const char* what, std::set<Need> needs) {
  return {name, what, std::move(needs), false};
}
FaultWord with_text(FaultWord word) {
  word.with = true;
  return word;
}

// The text after "then" says what happens when the fault ends (`for`). Without `for` it does not
// end.
const std::vector<FaultWord> kWords = {
    at_once("node-starts", "the container starts with its disk, and is listed", kProcess),
    at_once("node-starts-unlisted", "the container starts with its disk, and no backend lists it",
            kProcess),
    of_nodes("host-vanishes", "the host loses power or network; then it starts again",
             {Need::kProcessControl, Need::kPacketFilter}),
    of_nodes("container-killed", "all processes of the container die; then it starts again",
             kProcess),
    of_nodes("container-recreated",
             "the container is created again with its volumes; then it starts",
             {Need::kProcessControl, Need::kDisk}),
    of_nodes("planned-stop", "an operator stops the container; then it starts again", kProcess),
    of_nodes("daemon-killed", "fluxpgd dies, etcd continues; then fluxpgd starts again", kProcess),
    of_nodes("daemon-crashes-at-action",
             "fluxpgd dies between two of its actions; then it starts again", kVirtual),
    at_once("etcd-killed", "etcd dies, fluxpgd continues", kProcess),
    at_once("postgres-killed", "PostgreSQL dies, and Patroni starts it again", kProcess),
    of_nodes("etcd-keeps-dying", "etcd dies after each start", kProcess),
    of_nodes("disk-lost",
             "the container loses its volumes; then it starts with a new id at the same address",
             {Need::kProcessControl, Need::kDisk}),
    of_nodes("etcd-volume-lost",
             "the container loses etcd's volume, but not PostgreSQL's; then it starts with a new "
             "id at the same address",
             {Need::kProcessControl, Need::kDisk}),
    at_once("postgres-falls-behind", "the node's PostgreSQL data lacks the latest writes",
            kVirtual),
    at_once("postgres-data-replaced", "the node's PostgreSQL data is replaced by another database",
            kVirtual),
    of_nodes("processes-stopped",
             "SIGSTOP to all processes: connections open, but nothing answers; then they continue",
             kProcess),
    of_nodes("daemon-hangs", "SIGSTOP to fluxpgd, etcd continues; then fluxpgd continues",
             kProcess),
    of_nodes("etcd-hangs", "SIGSTOP to etcd, fluxpgd continues; then etcd continues", kProcess),
    of_nodes("slow-process", "the node's processes get too little processor time", kProcess),
    of_nodes("machine-suspended",
             "the machine is suspended, and its steady clock stops; then it continues", kVirtual),
    at_once("node-goes-on", "a stopped or suspended node continues", kProcess),
    at_once("clock-jumps-ahead", "the wall clock jumps ahead by an hour", {Need::kClock}),
    at_once("clock-jumps-back", "the wall clock jumps back by a day", {Need::kClock}),
    of_nodes("address-changes",
             "the node restarts at another address; the old address stays listed for this time",
             {Need::kProcessControl, Need::kAddresses, Need::kFluxMock}),
    of_nodes("disk-hangs", "every write to the node's disk waits; then the writes complete",
             kRealDisk),
    of_nodes("disk-fills",
             "a foreign file takes all free room on the node's disk; then it is deleted",
             kRealDisk),
    of_nodes("disk-read-only",
             "the node's file system refuses writes after an error; then the host boots",
             kRealDisk),
    with_text(of_nodes(
        "postgres-hangs",
        "SIGSTOP to the processes that `with` names, such as postmaster; then they continue",
        kReal)),
    with_text(of_nodes(
        "file-damaged",
        "the container dies, and 64 bytes change in each file that `with` matches; then it starts",
        kReal)),
    with_text(of_nodes(
        "file-emptied",
        "the container dies, and each file that `with` matches becomes empty; then it starts",
        kReal)),
    with_text({"variable-set", "containers that are made from now on get NAME=VALUE in `with`",
               kReal, false, false, false}),
    at_once("app-renewed", "the hosts restart their containers at the same time, with 10 s to stop",
            kReal),
    at_once("app-restarted", "the hosts restart their containers 500 ms apart, with 10 s to stop",
            kReal),
    at_once("app-redeployed",
            "the hosts replace their containers 500 ms apart, and keep the volumes", kReal),
    at_once("app-updated",
            "the hosts replace their containers at the same time, and restart them right away",
            kReal),
    of_nodes("app-wiped",
             "the hosts stop their containers and delete the volumes; then they start empty ones",
             kReal),
    at_once("app-installed",
            "Flux installs the app on a spare host: it starts empty, and has the newest row",
            kOnFlux),
    at_once("app-removed",
            "the host stops the container, and deletes its volumes and its row for good", kOnFlux),
    at_once("app-killed",
            "the host kills the container, and deletes its volumes and its row for good", kOnFlux),
    with_text({"instances-set", "the app's specification has the number of instances in `with`",
               kMock, false, false, false}),
    of_nodes("router-stops", "the node can call out, but nobody reaches its five ports", kFilter),
    of_nodes("postgres-port-closed", "the node can call out, but nobody reaches its PostgreSQL",
             kFilter),
    {"twin-starts",
     "the spare runs behind the address of the node in `to`, and gets no connection; then it is "
     "deleted",
     {Need::kProcessControl, Need::kFluxHosts},
     true,
     true},
    {"leader-key-deleted",
     "Patroni's leader key is deleted in etcd",
     {Need::kEtcdClient},
     false,
     false,
     false},
    at_once("switchover-asked",
            "an operator asks for a switchover to the node, which may be refused",
            {Need::kStatusSocket}),
    of_nodes("router-rewrites", "all connections from outside seem to come from a private address",
             {Need::kContainers, Need::kFluxHosts}),
    of_nodes("pgbench", "two clients of pgbench write through port 5433 of each of these nodes",
             kReal),
    with_text(of_nodes("query",
                       "a session sends the SQL in `with` to the node's PostgreSQL; then it closes",
                       kReal)),
    with_text(
        {"command",
         "the shell command in `with` must succeed on the node; $1... are the addresses of `to`",
         kReal, true, true, false}),
    of_all("clients-cut-off",
           "the running nodes refuse the harness's clients, and still reach each other", kReal),
    of_links("host-cut-off", "all links to all other nodes, or to the nodes in `to`, are cut"),
    {"group-cut-off", "these nodes are cut off from all others, but not from each other", kFilter},
    of_links("one-way-cut", "packets from the node to the nodes in `to` are lost"),
    of_links("gossip-cut-off",
             "gossip with all other nodes, or with the nodes in `to`, is cut; etcd still works"),
    of_links(
        "gossip-one-way-cut",
        "gossip from the node to all others, or to the nodes in `to`, is lost; etcd still works"),
    of_links("etcd-cut-off",
             "etcd connections with all other nodes, or with the nodes in `to`, are cut; gossip "
             "still works"),
    of_links("postgres-cut-off",
             "PostgreSQL connections with all other nodes, or with the nodes in `to`, are cut: "
             "replication stops"),
    of_links("all-but-postgres-cut-off",
             "all connections except those of PostgreSQL are cut: the node seems dead, and "
             "replication continues"),
    of_nodes("deaf", "the node can send, but receives nothing", kFilter),
    of_nodes("mute", "the node receives, but cannot send", kFilter),
    of_all("chain", "each node reaches only its two neighbours", kFilter),
    {"links-heal", "all links work again", kFilter, false, false, false},
    of_nodes("slow-host", "packets of the node take 300 to 900 ms", kRelay),
    of_nodes("lossy-host", "30 % of the node's gossip is lost", kFilter),
    of_nodes("bad-links", "packets to and from the node are 150 ms late, and 2 % are lost", kRelay),
    of_nodes("doubling-host", "half of the node's gossip arrives twice", kRelay),
    of_nodes("slow-etcd", "requests to the node's own etcd take 100 to 1500 ms", kVirtual),
    of_nodes("very-slow-etcd", "requests to the node's own etcd arrive up to 40 s late", kVirtual),
    of_nodes("lost-answers", "a third of etcd's answers are lost", kVirtual),
    of_nodes("etcd-applies-late", "the node's etcd applies each change seconds late", kVirtual),
    of_nodes("etcd-falls-behind", "the node's etcd answers, but gets no new changes", kVirtual),
    of_nodes("clients-work",
             "an application beside the node sends about 50 statements a second to the primary",
             kVirtual),
    of_all("long-transaction", "a client keeps a transaction open on the primary", kVirtual),
    {"hosts-far-apart", "from now on a round trip between any two nodes takes about 60 ms",
     kVirtual, false, false, false},
    {"hosts-on-one-bridge", "from now on a round trip between any two nodes takes about 2 ms",
     kVirtual, false, false, false},
    of_all("api-down", "the Flux API accepts no connection", kMock),
    of_all("api-hangs", "the Flux API accepts connections and never answers", kMock),
    of_all("api-empty", "a valid answer with an empty list", kMock),
    of_all("api-error", "HTTP 200 with an error status and no rows", kMock),
    of_all("api-html", "a proxy's page with HTTP 200", kMock),
    of_all("api-502", "HTTP 502", kMock),
    of_all("api-truncated", "the answer ends after two thirds", kMock),
    of_all("api-half", "each answer has half of the rows, in turn", kMock),
    {"nodes-set", "NODES of the node names those in `to` from now on; a running container restarts",
     kVirtual, true, true, false},
    {"row-removed", "all backends, or one, no longer list the node; then they list it again", kMock,
     true, false, true, true},
    {"row-appears", "all backends, or one, list the node; then they no longer list it", kMock, true,
     false, true, true},
    of_nodes("evictions-paused", "an operator pauses evictions on that node; then resumes them",
             {Need::kStatusSocket}),
    of_nodes("node-leaves", "an operator runs fluxpgctl leave on the node; then cancels it",
             {Need::kStatusSocket}),
    at_once("leave-cancelled", "an operator runs fluxpgctl leave --cancel on the node",
            {Need::kStatusSocket}),
    at_once("etcd-leads",
            "an operator runs etcdctl move-leader, and the node's etcd becomes the leader",
            {Need::kEtcdClient}),
    at_once("postgres-leads", "the node's PostgreSQL becomes the primary", kVirtual),
    at_once("failover-forced", "an operator names the node in patronictl failover", kVirtual),
    of_all("patroni-paused", "an operator runs patronictl pause", {Need::kEtcdClient}),
    {"found-without",
     "an operator runs fluxpgctl found, and the bootstrap no longer waits for the nodes in `to`",
     {Need::kStatusSocket},
     true,
     true,
     false},
    at_once("new-database", "an operator runs fluxpgctl found --new-database on the node",
            {Need::kStatusSocket}),
    {"recover",
     "an operator runs fluxpgctl recover on the node, and confirms that the nodes in `to` are lost",
     {Need::kStatusSocket},
     true,
     true,
     false},
    at_once("rejoin", "an operator runs fluxpgctl recover --rejoin on the node",
            {Need::kStatusSocket}),
    at_once("removed-by-hand", "an operator runs etcdctl member remove", {Need::kEtcdClient}),
    at_once("record-forged",
            "a forged decision to remove the node, without valid signatures, is written into etcd",
            {Need::kEtcdClient}),
    of_all("remover-key-overwritten",
           "the remover key is overwritten with an unknown member; then it is deleted",
           {Need::kEtcdClient}),
    {"learner-added-by-hand",
     "an operator runs etcdctl member add --learner",
     {Need::kEtcdClient},
     false,
     false,
     false},
};

}  // namespace

const std::vector<FaultWord>& fault_words() {
  return kWords;
}

}  // namespace fluxpg::scenario
