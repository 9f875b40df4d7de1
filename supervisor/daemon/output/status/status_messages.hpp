// Converts requests and answers of the status socket to gossip messages, for fluxpgctl on another
// machine.
#pragma once

#include <string>
#include <vector>

#include "gossip/core/message.hpp"
#include "supervisor/daemon/output/status/status_protocol.hpp"

namespace fluxpg::daemon {

// An answer has at most this number of parts. The transport queues 64 messages per connection, and
// drops further ones.
constexpr std::size_t kMaxAnswerParts = 60;

// A flood of questions from other machines must not delay gossip.
class QuestionLimit {
 public:
  static constexpr int kPerSecond = 50;
  bool allows(TimePoint now) {
    if (now - since_ >= seconds(1)) {
      since_ = now;
      asked_ = 0;
    }
    return ++asked_ <= kPerSecond;
  }

 private:
  TimePoint since_{};
  int asked_ = 0;
};

gossip::StatusLine to_message(const Nonce& question, const StatusRequest& request);
// Splits an answer into at least one part. If it needs more than kMaxAnswerParts, the result is an
// error with exit code 64.
std::vector<gossip::StatusLine> to_messages(const Nonce& question, const StatusReply& reply);

}  // namespace fluxpg::daemon
