// Maps etcd's error texts of versions 3.4 and 3.5 to error kinds. The gRPC code is not enough: "no
// leader" and "unhealthy cluster" share one.
#include <array>

#include "etcdctl-adapter/codec.hpp"

namespace fluxpg::etcd {
namespace {

struct Words {
  std::string_view begin;
  ErrorKind kind;
};

// The first entry with which the message begins wins, so longer texts come first.
constexpr std::array kWords{
    Words{"etcdserver: unhealthy cluster", ErrorKind::kUnhealthy},
    Words{"etcdserver: re-configuration failed due to not enough started members",
          ErrorKind::kNotEnoughStarted},
    Words{"etcdserver: member not found", ErrorKind::kNotFound},
    Words{"etcdserver: requested lease not found", ErrorKind::kNotFound},
    Words{"etcdserver: Peer URLs already exists", ErrorKind::kExists},
    Words{"etcdserver: member ID already exist", ErrorKind::kExists},
    Words{"etcdserver: too many learner members in cluster", ErrorKind::kTooManyLearners},
    Words{"etcdserver: can only promote a learner member which is in sync with leader",
          ErrorKind::kNotInSync},
    Words{"etcdserver: can only promote a learner member", ErrorKind::kNotLearner},
    Words{"etcdserver: rpc not supported for learner", ErrorKind::kLearner},
    Words{"etcdserver: given member URLs are invalid", ErrorKind::kRefused},
    Words{"etcdserver: not leader", ErrorKind::kRefused},
    Words{"etcdserver: mvcc: database space exceeded", ErrorKind::kNoSpace},
    Words{"etcdserver: no leader", ErrorKind::kNoLeader},
    Words{"etcdserver: leader changed", ErrorKind::kNoLeader},
    Words{"raft proposal dropped", ErrorKind::kNoLeader},
    // Also with an addition such as ", possibly due to previous leader failure".
    Words{"etcdserver: request timed out", ErrorKind::kTimeout},
    Words{"context deadline exceeded", ErrorKind::kTimeout},
    Words{"context canceled", ErrorKind::kTimeout},
    Words{"etcdserver: server stopped", ErrorKind::kStopped},
    Words{"raft: stopped", ErrorKind::kStopped},
    Words{"transport is closing", ErrorKind::kStopped},
};

}  // namespace

ErrorKind refusal(std::string_view message, std::int64_t grpc_code) {
  for (const auto& words : kWords) {
    if (message.starts_with(words.begin))
      return words.kind;
  }
  switch (grpc_code) {
    case 1:  // CANCELLED
    case 4:  // DEADLINE_EXCEEDED
      return ErrorKind::kTimeout;
    case 14:  // UNAVAILABLE
      return ErrorKind::kStopped;
    case 3:   // INVALID_ARGUMENT
    case 5:   // NOT_FOUND
    case 6:   // ALREADY_EXISTS
    case 7:   // PERMISSION_DENIED
    case 8:   // RESOURCE_EXHAUSTED
    case 9:   // FAILED_PRECONDITION
    case 11:  // OUT_OF_RANGE
    case 12:  // UNIMPLEMENTED
    case 16:  // UNAUTHENTICATED
      return ErrorKind::kRefused;
    default:  // UNKNOWN, INTERNAL, DATA_LOSS or an unknown number: the change may have happened
      return ErrorKind::kMalformed;
  }
}

}  // namespace fluxpg::etcd
