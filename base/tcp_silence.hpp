// Tells a TCP connection whose peer has stopped answering from one whose peer is only slow.
//
// Keep-alives rest while data waits to be delivered, and the kernel then takes a quarter of an
// hour. TCP_USER_TIMEOUT would also end a live peer that stops reading.
#pragma once

#include "base/time.hpp"

struct tcp_info;

namespace fluxpg {

// Keep-alives must begin after 6 s and repeat every 2 s. Four of them are then unanswered.
constexpr Duration kLongestTcpSilence = seconds(13);

struct TcpSilence {
  Duration heard_ago{};  // data or an acknowledgement
  Duration sent_ago{};   // data, also repeated
  bool unacknowledged = false;
  unsigned unanswered_probes = 0;  // keep-alives, or questions whether the peer has room again
};

TcpSilence silence_from(const tcp_info& info);
bool has_stopped_answering(const TcpSilence& silence);

}  // namespace fluxpg
