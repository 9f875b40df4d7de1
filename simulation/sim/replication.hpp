// Models PostgreSQL's replication and Patroni with quorum commit, to check that a failover loses no acknowledged commit.
//
// Every primary gets a new commit four times per second. It acknowledges a commit when enough standbys have it. Patroni's rules are those
// of simulation/model/failover.pml: version 4.0.7 with docker/image/patroni.patch. fluxpg's part is the real code.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulation/sim/simulation.hpp"

namespace fluxpg::simulation {

constexpr Duration kTtl = seconds(20);                    // of Patroni's keys
constexpr const char* kDatabase = "7300000000000000001";  // the only system id

class Replication {
 public:
  explicit Replication(Simulation& sim);

  void start(std::size_t host);  // Patroni
  void stop(std::size_t host);   // Patroni and PostgreSQL; the data stays
  void lose_disk(std::size_t host);
  void write_hosts(std::size_t host, const std::vector<supervisor::Host>& hosts);
  void end_wal_receiver(std::size_t host);
  void end_postgres(std::size_t host);  // Patroni starts it again
  supervisor::PostgresPlace place(std::size_t host) const;
  // The node that has acknowledged a commit in the last two seconds.
  std::optional<std::size_t> primary() const;

 private:
  using Hosts = std::set<std::size_t>;
  enum class Role : std::uint8_t { kDown, kStandby, kPrimary };
  // Patroni's keys, as one request returns them.
  struct Keys {
    bool initialized = false;
    std::string leader;  // empty: none
    std::int64_t leader_revision = 0;
    std::string sync_leader;
    std::int64_t sync_revision = 0;
    Hosts sync_standbys;
    Hosts voters;  // they and the leader of /sync
    std::size_t quorum = 0;
    Hosts members;
    std::uint32_t timeline = 0;  // of the last primary that ran for a moment
  };
  struct Node {
    // Disk. An entry is a number that is used only once.
    bool data = false;
    std::uint32_t timeline = 0;
    std::vector<std::uint32_t> log;
    // PostgreSQL.
    Role role = Role::kDown;
    std::uint64_t run = 0;  // changes when PostgreSQL ends
    std::optional<std::size_t> upstream;
    bool receives = false;
    std::uint64_t session = 0;  // changes when the WAL receiver ends
    // PostgreSQL, as the primary.
    Hosts names;  // synchronous_standby_names: ANY `needed` (names)
    std::size_t needed = 0;
    std::map<std::size_t, std::size_t> confirmed;  // how many entries each standby has on disk
    std::size_t answered = 0;                      // clients wait for the entries after these
    TimePoint leads_since{};
    // Patroni.
    bool patroni = false;
    std::uint64_t life = 0;  // changes when Patroni ends
    std::uint64_t turn = 0;  // its next loop
    bool busy = false;       // starts, copies, rewinds or promotes
    Hosts known;             // its copy of /sync
    std::size_t known_quorum = 0;
    std::int64_t known_revision = 0;
    TimePoint seen_at{};                           // when it last wrote its member key
    std::map<std::string, std::string> addresses;  // of the other nodes, from /etc/hosts
  };
  struct Race {
    Keys keys;
    std::pair<std::uint32_t, std::size_t> position;
    std::size_t votes = 0;
    std::size_t ahead = 0;
    std::size_t open = 0;  // nodes that have not answered yet
    bool lost = false;
  };

  static bool continues(const std::vector<std::uint32_t>& log, const std::vector<std::uint32_t>& beginning) {
    return beginning.size() <= log.size() && std::equal(beginning.begin(), beginning.end(), log.begin());
  }

  // Time and links.
  void tick();
  bool stands_still(std::size_t host) const;
  bool linked(std::size_t a, std::size_t b) const;
  bool replicates(std::size_t a, std::size_t b) const;
  // Runs `then` on this host. If the host is stopped, it waits. If Patroni has ended meanwhile, nothing happens.
  void later(std::size_t host, Duration wait, std::function<void()> then);
  Duration soon() { return milliseconds(5) + sim_.random().below(milliseconds(60)); }

  // etcd.
  std::optional<std::size_t> etcd_for(std::size_t host) const;
  std::string key(const std::string& name) const;
  Keys read() const;
  // `then` gets false if the transaction failed, or if no etcd answers.
  void write(std::size_t host, etcd::Txn txn, std::function<void(bool)> then);
  void expire_keys();

  // Patroni.
  void plan_loop(std::size_t host, Duration wait);
  void loop(std::size_t host);
  void act(std::size_t host, const Keys& keys);
  void announce(std::size_t host, const Keys& keys);
  void create_or_clone(std::size_t host, const Keys& keys);
  void demote(std::size_t host, const std::string& why);
  void follow(std::size_t host, std::size_t primary);
  void race(std::size_t host, const Keys& keys);
  // Timeline and length of the log. Patroni only compares the length; docker/image/patroni.patch adds the timeline.
  std::pair<std::uint32_t, std::size_t> position(std::size_t host) const;
  void ask_voter(std::size_t host, std::size_t voter, const std::shared_ptr<Race>& race);
  void decide(std::size_t host, const Race& race);
  void promote(std::size_t host, const Keys& keys);
  void lead(std::size_t host, const Hosts& names, std::size_t needed);
  std::string sync_value(std::size_t leader, const Hosts& standbys, std::size_t quorum) const;
  void adjust(std::size_t host, int steps);

  // PostgreSQL.
  void connect(std::size_t host);
  void stream(std::size_t primary);
  struct Sent {
    std::size_t primary = 0;
    std::uint64_t run = 0;  // of the primary
    std::size_t entries = 0;
    TimePoint at;
  };
  void receive(std::size_t standby, std::uint64_t session, const Sent& sent);
  void confirm(std::size_t standby, std::size_t primary, std::uint64_t run, std::size_t entries);
  void acknowledge(std::size_t primary);
  void check_promotion(std::size_t host);

  std::size_t index_of(const std::string& name) const;

  Simulation& sim_;
  std::vector<Node> nodes_;
  std::uint32_t entries_ = 0;
  std::set<std::uint32_t> acknowledged_;
  TimePoint acknowledged_at_{};
  std::size_t acknowledged_by_ = 0;
  std::optional<std::size_t> newest_;  // promoted last
  std::uint32_t promotions_ = 0;
  std::uint32_t reported_ = 0;  // a lost commit is reported once per promotion
  std::int64_t watched_ = 0;    // revision of the leader key
  std::int64_t replaced_ = 0;   // revision of fluxpg's key `replaced`
  TimePoint lease_ends_{};      // of the leader key
};

}  // namespace fluxpg::simulation
