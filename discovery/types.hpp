// The result of one request to the Flux API: a checked list of rows, or a fault.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/time.hpp"

namespace fluxpg::discovery {

// One instance of the app as the Flux API lists it. The port is the host's Flux API port, not a
// port of the app.
struct Row {
  std::string address;  // IPv4
  std::uint16_t api_port = 16127;
  // By its host's clock. It begins anew when the row was lost.
  std::optional<WallPoint> running_since = {};
  // Of the newer instances behind this address.
  std::vector<std::optional<WallPoint>> twins_since = {};
  auto operator<=>(const Row&) const = default;
};
// Reads "1.2.3.4" (port 16127) or "1.2.3.4:PORT". Refuses addresses that no host can have (0.x,
// 224.x and above). Accepts private and loopback addresses, because tests use them.
std::optional<Row> row_from_ip(std::string_view ip);

// Why an answer is invalid. Each fault has its own counter. No fault ever causes an eviction.
enum class Fault : std::uint8_t {
  kUnreachable,  // no connection
  kCutOff,       // the connection closed too early, or the answer was not HTTP
  kTimeout,      // no complete answer in time
  kHttpStatus,   // not 200
  kRedirect,     // a redirect, which is not followed
  kTooLarge,     // more bytes than allowed
  kNotText,      // not UTF-8
  kNotJson,      // HTML, for example, or JSON that is cut off
  kStatusError,  // {"status":"error"}
  kShape,        // JSON of another structure
  kTooManyRows,  // more rows than any app can have
  kBadRow,       // no row can be read
  kForeignApp,   // a row of another app
  kEmpty,        // an empty list; this backend may have lost its data
};
constexpr std::size_t kFaults = 14;
std::string_view to_text(Fault fault);  // name of the fault's counter, such as "not_json"

struct Good {
  std::string backend;                       // header FLUXNODE, or the base URL
  std::vector<Row> rows;                     // sorted, one per address
  std::vector<std::string> unresolved = {};  // names in NODES whose lookup failed
  std::size_t unreadable = 0;                // further rows, without a name or a valid address
};
struct Bad {
  std::string backend;  // may be empty
  Fault fault = Fault::kUnreachable;
  std::string detail;  // one sentence: what came, and what is allowed
};
using Answer = std::variant<Good, Bad>;

// How many rows Flux would keep before that of this address. It removes the newest first, and a
// missing row returns as the newest.
std::size_t rows_before(const std::vector<Row>& rows, const std::string& address);

}  // namespace fluxpg::discovery
