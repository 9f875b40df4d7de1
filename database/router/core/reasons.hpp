// Why the router sends a unit to the primary, as "code: sentence". The module has further reasons.
#pragma once

#include "database/router/core/wire.hpp"

namespace fluxpg::router::reason {

// The client
constexpr Bytes kInTransaction = "transaction: its transaction has moved to the primary";
constexpr Bytes kPipeline = "pipeline: it follows a message that has gone to the primary";
constexpr Bytes kMoved = "moved: its client has just got another session of the pool";
constexpr Bytes kNewSession = "new-session: the pool had no free session";
constexpr Bytes kCancelled = "cancelled: its client has cancelled it";

// The unit
constexpr Bytes kProtocol = "protocol: only the primary answers such messages of the protocol";
constexpr Bytes kUnknownStatement = "unknown-statement: its prepared statement is not known here";
constexpr Bytes kLargeUnit = "large: it is larger than 1 MB";
constexpr Bytes kLargeAnswer = "large: its answer is larger than 4 MB";
constexpr Bytes kSlow = "slow: it takes longer than 0.9 s";
constexpr Bytes kError = "error: the standby has raised the error ";

// The node
constexpr Bytes kNoLease = "no-lease: the node has no lease";
constexpr Bytes kLate = "late: the standby has not replayed enough";
constexpr Bytes kNoStandby = "no-standby: the standby has ended or refused its session";
constexpr Bytes kReload = "reload: the primary may have reloaded its settings";

}  // namespace fluxpg::router::reason
