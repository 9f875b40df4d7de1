// Any request is refused, or gets an answer that fluxpgctl can read. A request that the reader key allows changes nothing.
#include "base/check.hpp"
#include "gossip/wire/codec.hpp"
#include "supervisor/daemon/output/status/status_answers.hpp"
#include "supervisor/daemon/output/status/status_messages.hpp"
#include "tests/unit/supervisor/daemon/output/status/snapshots.hpp"

using namespace fluxpg;

namespace {

void check_delivery(const daemon::StatusReply& reply) {
  std::string line;
  for (const gossip::StatusLine& part : daemon::to_messages({}, reply)) {
    CHECK(wire::decode(wire::encode(part)));
    line += part.text;
  }
  CHECK(daemon::reply_from_line(line) == reply);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const supervisor::NodeStatus kStatus = report::degraded();
  const std::string line(reinterpret_cast<const char*>(data), size);
  if (const auto reply = daemon::reply_from_line(line)) check_delivery(*reply);
  const auto request = daemon::request_from_line(line);
  if (!request) return 0;
  CHECK(daemon::request_from_line(to_line(*request)) == request);
  check_delivery(daemon::answer(*request, kStatus, report::kVerifier, [&](const auto&) { CHECK(!only_reads(*request)); }));
  return 0;
}
