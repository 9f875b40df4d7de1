#include "supervisor/daemon/output/status/status_messages.hpp"

#include "gossip/wire/limits.hpp"

namespace fluxpg::daemon {

namespace {

// Removes the line break at the end, because gossip messages must not contain control characters.
std::string without_end(std::string line) {
  line.pop_back();
  return line;
}

}  // namespace

gossip::StatusLine to_message(const Nonce& question, const StatusRequest& request) {
  return {question, 0, without_end(to_line(request))};
}

std::vector<gossip::StatusLine> to_messages(const Nonce& question, const StatusReply& reply) {
  const std::string line = without_end(to_line(reply));
  const std::size_t parts = (line.size() + wire::kMaxStatusLine - 1) / wire::kMaxStatusLine;
  if (parts > kMaxAnswerParts)
    return to_messages(
        question, {64, "The answer is too long for the gossip port: ask on the node itself.\n"});
  std::vector<gossip::StatusLine> result;
  for (std::size_t i = 0; i < parts; ++i) {
    result.push_back({question, static_cast<std::uint32_t>(parts - 1 - i),
                      line.substr(i * wire::kMaxStatusLine, wire::kMaxStatusLine)});
  }
  return result;
}

}  // namespace fluxpg::daemon
