// Turns the answers of the router's console into totals and the last minute's shares.
#pragma once

#include <deque>

#include "supervisor/core/interface/placement.hpp"

namespace fluxpg::daemon {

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

}  // namespace fluxpg::daemon
