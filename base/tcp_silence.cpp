#include "base/tcp_silence.hpp"

#include <netinet/tcp.h>

#include <algorithm>

namespace fluxpg {

TcpSilence silence_from(const tcp_info& info) {
  return {.heard_ago = milliseconds(std::min(info.tcpi_last_ack_recv, info.tcpi_last_data_recv)),
          .sent_ago = milliseconds(info.tcpi_last_data_sent),
          .unacknowledged = info.tcpi_unacked != 0,
          .unanswered_probes = info.tcpi_probes};
}

bool has_stopped_answering(const TcpSilence& silence) {
  constexpr Duration kAnswerTakes = milliseconds(500);
  constexpr unsigned kMostProbes = 2;  // one may be lost, and the next on its way
  if (silence.heard_ago < kLongestTcpSilence)
    return false;
  // A peer without room drops data, and says so. The kernel then repeats that data ever more
  // rarely.
  const bool was_asked_again = silence.sent_ago + kAnswerTakes < silence.heard_ago;
  const bool had_time = silence.sent_ago >= kAnswerTakes;
  const bool ignores_data = silence.unacknowledged && was_asked_again && had_time;
  return ignores_data || silence.unanswered_probes > kMostProbes;
}

}  // namespace fluxpg
