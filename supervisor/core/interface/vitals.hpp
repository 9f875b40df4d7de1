// What a node tells the others about its PostgreSQL and its disk, and what follows from that.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.hpp"

namespace fluxpg::supervisor::health {

// Values of Report::work.
constexpr const char* kClones = "clones the database";
constexpr const char* kRestores = "restores a backup";

// The names of the fields are those of the bulletin's JSON.
struct Report {
  bool primary = false;
  std::uint64_t timeline = 0;  // of a primary
  bool answers = false;
  bool fit = false;   // PostgreSQL and the disk work
  bool busy = false;  // clients wait for the processor; that is no fault
  std::string fault;  // why a new session cannot commit, or a standby cannot work; empty: it can
  std::string sick;   // why this primary should be replaced; empty: it should not
  std::uint32_t ailing_ms = 0;  // the age of a fault that will make it sick
  bool streams = false;
  bool alone = false;  // commits wait for no standby
  std::uint64_t received = 0;
  std::uint64_t replayed = 0;

  std::uint64_t free_mb = 0;
  std::uint64_t lacks_mb = 0;  // not 0: the disk is full, until so much more is free
  bool roomy = false;          // it could take over from a full primary
  bool refuses = false;        // writes, because of full disks
  bool has_margin = false;     // a full standby can still receive
  std::string fills;           // what takes the room, if little is left
  // A standby deletes WAL, and writes all its pages, only at a checkpoint of the primary. It needs
  // one after this position.
  std::uint64_t wants_checkpoint = 0;

  // PostgreSQL has met a wrong checksum, and the search for that page goes on.
  bool doubts_pages = false;
  std::string damaged;          // the tables with damaged pages
  std::uint64_t damage_id = 0;  // new for each damage that a new copy would mend; 0: there is none
  // The damage of other nodes after which all pages here were read, and were sound.
  std::vector<std::uint64_t> verified_for;
  std::uint64_t wants_sound_copy = 0;  // see SoundCopy. `verified_for` answers it
  // Files that the primary should replace by rebuilding their index.
  std::vector<std::string> damaged_indexes;
  bool rebuilds = false;      // the primary is doing so
  std::string intact_backup;  // when the newest one without damaged pages ended

  // The error because of which PostgreSQL runs with its last working ones.
  std::string refused_settings;

  bool down = false;                  // PostgreSQL is not running, or starts
  std::string stopped;                // the kind of a stopped process
  bool only_session_stopped = false;  // that process serves one client
  bool login_is_damaged = false;      // new sessions fail with an error about a file
  bool lacks_module = false;          // PostgreSQL runs without database/extension
  std::string work;                   // a copy, or the replay of WAL
  std::uint64_t done_mb = 0;
  std::uint64_t total_mb = 0;  // 0: unknown. A primary gives the size of the clone that it serves

  // Only this node's agent gets these three.
  int lag_level = 0;            // grows by one with each doubling of a standby's lag
  bool replay_is_held = false;  // by a pause, a delay or a query
  // A number for each kind of `work`, which grows while that advances.
  std::map<std::string, std::uint64_t> marks;

  // This node's ports for applications, each with the reason why it does not serve them; empty: it
  // does.
  std::map<std::string, std::string> ports;

  // For nodes whose link to the primary is cut.
  bool hears_primary = false;
  bool primary_commits = false;

  bool commits() const { return primary && fault.empty() && !refuses; }
  bool operator==(const Report&) const = default;
};

// The answer of a node's Patroni to GET /vitals.
struct SecondOpinion {
  std::string name;
  bool primary = false;
  std::string disk;  // what is wrong with it; empty: nothing
  std::uint32_t disk_ms = 0;
  std::uint32_t postmaster_ms = 0;  // for how long it has not answered
};

}  // namespace fluxpg::supervisor::health

namespace fluxpg::supervisor {

struct Vitals {
  bool answers = false;  // a new session gets an answer, even if that is "too many clients"
  bool commits = false;  // it is the primary, and a new session can commit
  bool streams = false;  // it is a standby, and its WAL receiver works
  std::uint64_t received_lsn = 0;
  std::uint64_t replayed_lsn = 0;
  std::optional<std::uint64_t> lag_bytes;  // of a standby's replay
  // For how long the primary has had WAL that this standby has not replayed.
  std::optional<double> lag_seconds;
  std::uint64_t free_bytes = 0;  // on PostgreSQL's volume
  bool primary = false;          // the one with the newest timeline, whether it works or not
  bool disk_full = false;
  std::map<std::string, bool> ports = {};  // for applications; true: it leads to the right server
};

// This primary cannot commit, and another node might. A zero `node` ends the doubt, and so do 5 s
// without a repetition.
struct PrimarySick {
  NodeId node;
  std::string why;
};

}  // namespace fluxpg::supervisor
