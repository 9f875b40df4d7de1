// What a node has measured of its own PostgreSQL, before anything is concluded from it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/condition_timer.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"

namespace fluxpg::supervisor::health {

// One look into PostgreSQL's shared memory. It writes nothing, not even WAL.
struct Sample {
  std::uint64_t timeline = 0;  // 0: a standby
  std::uint64_t flushed = 0;
  std::uint64_t replayed = 0;
  bool streams = false;
  bool replay_is_held = false;  // by a pause, a delay or a query
  bool replay_awaits_wal = false;
  bool read_only = false;
  bool out_of_ids = false;  // PostgreSQL refuses writes to prevent a wraparound
  bool crowded = false;     // only reserved sessions are free
  std::size_t sessions = 0;
  std::size_t computing = 0;      // sessions and their workers that run, or wait for a processor
  bool waits_for_wal = false;     // a process waits to write WAL
  std::string unconfirmed;        // one of the transactions that wait for standbys
  std::size_t needed = 0;         // so many standbys must confirm a commit
  Duration sender_timeout{};      // 0: none
  Duration replies_every{};       // of an idle standby; 0: never
  std::uint64_t clone_bytes = 0;  // size of a running base backup
  std::size_t late_standbys = 0;  // those that confirm WAL only after 5 s
  std::uint64_t max_connections = 0;
  std::uint64_t max_replication_slots = 0;
  std::uint64_t max_wal_senders = 0;
  std::uint64_t changes = 0;  // see RouteReport
  bool lacks_module = false;
  std::string settings_read;  // when they were read
  // When a page last had a wrong one; "0": never; empty: the pages have none.
  std::string checksum_failed;
  // The time of the last reply, on the standby's clock, by the process id of each WAL sender that
  // can confirm commits.
  std::map<int, std::string> replies;
};

// A wait becomes a fault after this time. With the periods of the checks, every node knows of it
// within 10 s.
constexpr Duration kTooLong = seconds(5);
constexpr Duration kReplySlack = milliseconds(1500);  // of a standby's regular reply
// The kind of a process that serves one client.
constexpr const char* kSessionProcess = "backend";

// What PostgreSQL last answered to a new session.
enum class Login : std::uint8_t {
  kAccepted,
  kCrowded,
  kDown,
  kDamaged,
  kDenied
};
Login login_from(const std::string& sql_state);

// Of a clone, a restore or a crash recovery.
struct Progress {
  std::string work;  // empty: none
  std::uint64_t done_bytes = 0;
  std::uint64_t total_bytes = 0;                    // 0: unknown
  std::map<std::string, std::uint64_t> marks = {};  // see Report::marks
};

struct Findings {
  bool primary = false;  // stays while PostgreSQL is down
  Sample sample;
  TimePoint sampled_at;
  std::map<int, TimePoint> replied_at;  // by WAL sender
  ConditionTimer wal_stalls, unconfirmed, crowded;
  TimePoint flushed_at;
  double cores = 1;           // that this node may use
  ConditionTimer overloaded;  // many more sessions compute than there are cores

  Login login = Login::kDown;
  std::string login_error = "it was not asked yet";
  ConditionTimer login_waits, login_fails;
  bool postmaster_answers = false;  // while the login waits
  ConditionTimer proxy_is_silent;

  ConditionTimer disk_waits;  // from the start of the first check that has not succeeded
  std::string disk_error;
  TimePoint device_wrote_at;
  bool device_counts = true;  // btrfs, ZFS and NFS have no device whose writes could be read

  // Kinds of PostgreSQL's processes that a signal or a debugger holds, by process id.
  std::map<int, std::string> stopped;
  ConditionTimer upkeep_is_stopped;  // the checkpointer or the WAL writer
  TimePoint awake_since;             // the daemon has not been held up since

  bool is_sampled = false;       // the daemon's own session works
  std::string stopped_proxy;     // the name of a proxy that a signal holds
  std::string refused_settings;  // see Report
  ConditionTimer replay_works;   // its process runs, or waits for a processor or a disk
  Progress progress;             // while PostgreSQL takes no session
  // Of the ports for applications: see Report::ports. The untried ones have not served yet.
  std::map<std::string, std::string> ports;
  std::vector<std::string> untried_ports;

  // The agent adds these two.
  bool restart_is_planned = false;
  std::string sick;  // as last reported

  void take(TimePoint now, Sample next);
  // True if commits need a standby, and none has replied lately.
  bool hears_no_standby() const;
  bool has_stopped(const char* kind) const;
};

}  // namespace fluxpg::supervisor::health

namespace fluxpg::supervisor {

// It comes about once a second, and replaces the last one.
struct ServerExamined {
  health::Findings findings;
};

// Asks this node's Patroni how its PostgreSQL is. Only an answer counts, as OpinionHeard, because
// silence may be a slow link.
struct AskOpinion {
  NodeId node;
  std::string name;
  std::string address;
};

// The files of this node's database that have damaged pages. It replaces the last one.
struct PagesSeen {
  struct Damage {
    // PostgreSQL can make an index and a map again, but not a table.
    enum class Kind : std::uint8_t {
      kTable,
      kIndex,
      kMap
    } kind = Kind::kTable;
    std::string path = {};     // in the data directory
    std::string name = {};     // for people
    bool is_unlogged = false;  // no other node has its rows
  };
  std::vector<Damage> damaged;                   // a checkpoint has left their bad page as it was
  bool has_suspects = false;                     // a bad page that may only be half written
  bool doubts = false;                           // see Report::doubts_pages
  std::uint64_t wants_checkpoint = 0;            // see Report
  std::vector<std::uint64_t> searched_for = {};  // the requests after which all pages were read
};

// Overwrites the bad pages of a free space map or a visibility map with zeros.
struct ClearMap {
  std::string path;
};
// Rebuilds the index that has this file, if there is room. The answer is IndexRebuildEnded.
struct RebuildIndex {
  std::string path;
  std::uint64_t free_bytes = 0;
};
struct IndexRebuildEnded {};

// Whether the cluster's programs get cores that the clients do not use.
struct ShareCores {
  bool are_needed = true;
};

}  // namespace fluxpg::supervisor
