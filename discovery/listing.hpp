// Decides which addresses the Flux API lists, from many answers that may contradict each other.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "base/time.hpp"
#include "discovery/types.hpp"

namespace fluxpg::discovery {

struct ListingConfig {
  // How long an address must be missing before it counts as unlisted (ABSENCE_WINDOW, 10 s … 24 h).
  Duration absence_window = seconds(60);
  // The same for a node that is also dead. A wrong eviction only costs a new join, while a wrong
  // founding or recovery cannot be undone.
  Duration dead_absence_window = seconds(20);
  // How many valid answers must lack it; from two backends, if two answered lately.
  std::size_t min_absences = 2;
  Duration fresh = minutes(5);  // older answers are ignored; must be several polls long
  // Addresses and backends not seen for longer are forgotten.
  Duration memory = std::chrono::hours(3);
  std::size_t max_addresses = 4096;
  std::size_t max_backends = 256;
  bool from_nodes = false;  // the answers come from NODES

  Duration eviction_window() const {
    return from_nodes ? absence_window : std::min(absence_window, dead_absence_window);
  }
  std::string source() const { return from_nodes ? "NODES" : "the Flux API"; }
};

enum class Presence : std::uint8_t {
  kUnknown,   // no recent answer, or not enough evidence of absence yet
  kListed,    // in the latest answer of a backend, and not missing for long enough
  kUnlisted,  // missing long enough, in enough answers, from enough backends
};
const char* to_text(Presence presence);  // "unknown", "listed", "unlisted"

// Keeps the answers of the Flux API and judges each address.
//
// - An absence starts with the first valid answer that lacks the address. If the answer of another
//   backend confirms it within the absence window, the window starts again with that answer.
// - An answer that lacks more than half of the recent addresses counts half, because that backend
//   has probably lost data.
// - Faulty answers change nothing. An empty list is a fault.
// - At the start, and after a silence longer than `fresh`, counting starts again with the first
//   valid answer, because backends are least reliable after an outage.
// - A row that cannot be read may be that of a missing address, so the absence starts again with
//   each such answer. There are two exceptions, or one lasting row would keep every dead node
//   listed: the address was last listed beside as many such rows, or it has been missing for longer
//   than Flux keeps the row of a dead host.
class Listing {
 public:
  explicit Listing(ListingConfig config) : config_(config) {}

  void handle(const Now& now, const Answer& answer);
  // A node uses this address from now on. Earlier answers without it do not count against it.
  void expect(const Now& now, const std::string& address);

  Presence presence(const Now& now, const std::string& address) const {
    return presence(now, address, config_.absence_window);
  }
  Presence presence(const Now& now, const std::string& address, Duration window) const;
  // Start of the absence; nullopt if the address is listed, or before the first valid answer.
  std::optional<TimePoint> absent_since(const Now& now, const std::string& address) const;
  // When the latest answer came whose unreadable rows may name this address. TimePoint{}: none did.
  TimePoint perhaps_listed_at(const std::string& address) const;
  // One line for `status` and `explain`: "missing in 3 answers of 2 backends for 64 s".
  std::string describe(const Now& now, const std::string& address) const {
    return describe(now, address, config_.absence_window);
  }
  std::string describe(const Now& now, const std::string& address, Duration window) const;
  // The latest `runningSince` that any answer had for this address.
  std::optional<WallPoint> running_since(const std::string& address) const;
  // Since when the address has been listed without a gap; nullopt if it is not listed. Times
  // without answers are no gap.
  std::optional<TimePoint> listed_since(const std::string& address) const;
  // Addresses in the latest answer of any backend that answered within `fresh`.
  std::set<std::string> listed(const Now& now) const;
  // Addresses that were listed at least once within the last `age` (at most `memory`).
  std::set<std::string> listed_within(const Now& now, Duration age) const;

  // True if there were enough answers to call an unknown address unlisted.
  bool can_detect_absence(const Now& now) const { return presence(now, "") == Presence::kUnlisted; }

  bool has_good_answer() const { return good_answers_ > 0; }
  TimePoint last_good() const { return last_good_; }
  const std::map<Fault, std::uint64_t>& faults() const { return faults_; }
  std::uint64_t good_answers() const { return good_answers_; }
  // One sentence; empty if the latest answer was valid.
  const std::string& last_fault() const { return last_fault_; }
  // Names in NODES that have no current address.
  const std::vector<std::string>& unresolved() const { return unresolved_; }

 private:
  // When an answer came, and the counters at that time.
  struct Mark {
    TimePoint at;
    std::uint64_t answers = 0;
    std::uint64_t points = 0;  // two per valid answer, one per answer that lacks more than half
  };
  struct Address {
    Mark last_seen;
    std::optional<TimePoint> absent_since;  // valid answer without the address, see above
    std::string absent_from;                // the backend that gave the first such answer
    bool confirmed = false;                 // another backend lacks the address, too
    bool named = false;  // true if an answer contained it; false if it was only expected
    std::optional<TimePoint> listed_since;
    std::optional<WallPoint> running_since;
    std::size_t unreadable_beside = 0;  // unreadable rows in the latest answer that contained it
  };
  struct Backend {
    Mark last_answer;
    std::set<std::string> rows;  // empty if the answer is too old
  };
  struct Absence {
    TimePoint since;
    std::uint64_t answers = 0;
    std::uint64_t points = 0;
    std::size_t backends = 0;
    std::size_t backends_needed = 1;
    bool enough = false;
    bool is_delayed = false;  // by a row that cannot be read
  };
  bool is_partial_list(const Now& now, const std::set<std::string>& rows) const;
  bool is_fresh(const Now& now, TimePoint at) const { return now.boot - at <= config_.fresh; }
  std::size_t listed_by(const Now& now, const std::string& address) const;
  const Address& known_of(const std::string& address) const;
  std::optional<Mark> perhaps_listed(const Address& known) const;
  Absence absence(const Now& now, const std::string& address, Duration window) const;
  void forget_old(const Now& now);

  ListingConfig config_;
  std::map<std::string, Address> addresses_;
  std::map<std::string, Backend> backends_;
  Address forgotten_;  // the forgotten address that was seen last; used for unknown addresses
  Mark heard_since_;   // start of the current period without a silence longer than `fresh`
  std::map<std::size_t, Mark> unreadable_;  // the latest answer with that many unreadable rows
  TimePoint last_good_{};
  std::uint64_t good_answers_ = 0;
  std::uint64_t points_ = 0;
  std::map<Fault, std::uint64_t> faults_;
  std::string last_fault_;
  std::vector<std::string> unresolved_;
};

}  // namespace fluxpg::discovery
