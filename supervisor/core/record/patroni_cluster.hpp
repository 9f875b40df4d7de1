// Reads and writes the values in etcd that a failover needs: Patroni's, and the standbys' promises.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace fluxpg::record {

// One part of the time that a failover took.
struct TimePart {
  std::string name;
  std::int64_t ms = 0;
  bool operator==(const TimePart&) const = default;
};

// The tag `standing` of an eligible node that is no voter of etcd.
constexpr const char* kNoVoteTag = "no-vote";

struct PatroniCluster {
  struct Member {
    std::string host;  // name or address of PostgreSQL
    bool replica = false;
    std::optional<bool> streams = {};     // nullopt: the key has no `state`
    bool waits_for_standby = false;       // a primary that holds commits back
    std::vector<TimePart> takeover = {};  // of a primary, since the leader key was free
    bool may_lead = true;                 // it has no tag `nofailover`
    bool may_confirm = true;              // it has no tag `nosync`
    bool needs_restart = false;
    // PostgreSQL did not start with the present ones, and runs with the last that worked.
    bool refuses_settings = false;
    std::string address = {};   // of its Patroni
    std::string standing = {};  // its tag; empty: an eligible voter
    bool operator==(const Member&) const = default;
  };
  std::string primary;  // holder of the leader key; empty: none
  // Changes when another node gets the key, but not when its lease is renewed. 0: no key.
  std::int64_t leader_revision = 0;
  std::string sync_primary;           // the primary to which `standbys` belongs
  std::vector<std::string> standbys;  // those that may confirm commits in quorum mode, sorted
  std::string sync;                   // value of Patroni's sync key
  std::int64_t sync_revision = 0;
  std::int64_t quorum = 0;  // so many of `standbys` may lack an acknowledged commit
  std::string status;
  bool quorum_commit = false;
  bool strict_commit = false;
  bool paused = false;
  std::int64_t config_revision = 0;
  std::map<std::string, Member> members;
  std::int64_t database_revision = 0;  // of the key `initialize`
  bool is_being_made = false;          // that key is empty: a node creates or restores the database
  bool operator==(const PatroniCluster&) const = default;

  // One without a key has the defaults.
  const Member& member(const std::string& name) const;

  // True if the primary has better standbys, so that this one may stream without confirming
  // commits.
  bool is_in_reserve(const std::string& name) const;
  bool awaits_restore() const;
  // The nodes for which Patroni keeps replication slots, also while they are away.
  std::vector<std::string> slot_holders() const;

  // Reads one key. `name` is the key without its prefix, such as "leader" or
  // "members/node-198-18-0-11". A malformed value counts as missing.
  void take(std::string_view name, const std::string& value, std::int64_t revision);
};

// A standby's key in etcd about primaries that it considers dead.
struct Promise {
  std::vector<std::string> fenced;  // the standby receives nothing from these nodes; sorted
  // Patroni's leader key may be deleted while it has this revision. 0: no promise.
  std::int64_t leader_revision = 0;
  std::int64_t at_ms = 0;
  bool operator==(const Promise&) const = default;
};
std::string to_json(const Promise& promise);
Promise promise_from_json(std::string_view text);  // a malformed text is no promise

// The last primary that was replaced before Patroni's leader key expired.
struct ReplacedPrimary {
  std::string name;
  std::vector<std::string> promised_by;  // its synchronous standbys
  std::int64_t at_ms = 0;
  std::int64_t leader_revision = 0;
  std::string sickness = {};  // empty: it was dead
  // Primaries up to this one, without a lasting recovery between them.
  std::int64_t sick_in_a_row = 0;
  std::vector<TimePart> parts = {};  // the next primary adds them
  bool operator==(const ReplacedPrimary&) const = default;
};
std::string to_json(const ReplacedPrimary& replaced);
ReplacedPrimary replaced_from_json(std::string_view text);  // a malformed text names no primary
std::string reason(const ReplacedPrimary& replaced);
std::string to_text(const std::vector<TimePart>& parts);  // "1.30 s: notice 1.00 s, promise 0.30 s"

// Carries the timeline number of the last promotion from one value of /sync to the next, so that no
// number is used twice. `old_sync` may be empty or malformed. `sync` is a JSON object.
std::string with_timeline_of(const std::string& old_sync, const std::string& sync);

// The same /sync, but these nodes take no part in the next election.
std::string with_absent(const std::string& sync, const std::vector<std::string>& nodes);

// The value of /sync with which a new primary needs the votes of all these nodes. Its leader would
// need none, so that is no real node.
constexpr const char* kLostPrimary = "lost-primary";
// As the only node in that value, it lets no copy win, because the backups are to be restored.
constexpr const char* kBackups = "backups";
std::string unanimous_sync(const std::vector<std::string>& nodes);
// The value of /sync in which each commit waits for this one standby, or for none if the name is
// empty.
std::string sync_of_two(const std::string& primary, const std::string& standby);

}  // namespace fluxpg::record
