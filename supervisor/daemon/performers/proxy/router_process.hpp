// Runs the router of local reads, and tells it who the primary is.
#pragma once

#include <deque>

#include "supervisor/core/interface/placement.hpp"
#include "supervisor/daemon/clients/supervisord.hpp"
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::daemon {

// Turns the answers of the router's console into totals and the last minute's shares.
class RouterCounts {
 public:
  // `answer` is "LOCAL_READS PRIMARY_READS LOCAL_TRIPS PRIMARY_TRIPS OLDEST_LOCAL_TRANSACTION_MS
  // why no lease". nullopt: it is malformed.
  std::optional<supervisor::LocalReads> take(TimePoint now, const std::string& answer);
  // What holds while the router is down: the last totals, but no share and no open transaction.
  supervisor::LocalReads without_router() const;

 private:
  struct ByServer {
    std::uint64_t local = 0;
    std::uint64_t primary = 0;

    bool follows(const ByServer& earlier) const {
      return local >= earlier.local && primary >= earlier.primary;
    }
    std::optional<double> share_since(const ByServer& earlier) const;
  };
  struct Sample {
    TimePoint at;
    ByServer reads;
    ByServer trips;
  };
  Sample newest() const { return last_minute_.empty() ? Sample{} : last_minute_.back(); }

  std::deque<Sample> last_minute_;
};

class RouterProcess {
 public:
  RouterProcess(const Context& context, ProcessControl& control, const Self& self);
  // Call it once a second. The agent gets a RouterSeen.
  void ask();
  // A planned stop waits for the router's session on the primary, too.
  void follow(const supervisor::ClientRoute& route);

 private:
  void take(const std::string& answer);

  const Context& context_;
  ProcessControl& control_;
  const Self& self_;
  std::string primary_;  // empty: no lease may be held
  bool is_asking_ = false;
  RouterCounts counts_;
};

}  // namespace fluxpg::daemon
