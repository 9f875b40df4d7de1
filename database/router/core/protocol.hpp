// The names of PostgreSQL's messages, as far as the router looks at them.
#pragma once

#include <cstddef>
#include <cstdint>

#include "database/messages.h"

namespace fluxpg::router {

// From a client.
constexpr char kQuery = 'Q';
constexpr char kParse = 'P';
constexpr char kBind = 'B';
constexpr char kDescribe = 'D';
constexpr char kExecute = 'E';
constexpr char kClose = 'C';
constexpr char kSync = 'S';
constexpr char kFlush = 'H';
constexpr char kFunctionCall = 'F';
constexpr char kTerminate = 'X';
// The first byte of a Describe or a Close that is not for a portal.
constexpr char kOfStatement = 'S';

// From a server.
constexpr char kBackendKeyData = 'K';
constexpr char kErrorResponse = 'E';
constexpr char kParameterDescription = 't';
constexpr char kParseComplete = '1';
constexpr char kReadyForQuery = 'Z';
// What ReadyForQuery says.
constexpr char kNoTransaction = 'I';
constexpr char kInTransaction = 'T';

// The first packet of a connection has no type. It begins with its size and one of these codes.
constexpr char kStartupPacket = 0;
constexpr std::uint64_t kProtocol = 3 << 16;
constexpr std::uint64_t kCancelRequest = 80877102;
// With which a client cancels.
constexpr std::size_t kKeySize = 8;

}  // namespace fluxpg::router
