// Reads the state and the faults of a mock backend from JSON.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/expected.hpp"

namespace fluxpg::flux_api {

enum class Mode : std::uint8_t {
  kOk,
  kError,      // {"status":"error"} with HTTP 200, like the real API
  kEmpty,      // success without rows
  kHtml502,    // error page of a proxy
  kTruncated,  // half of the correct answer
  kHang,       // accepts the connection and sends nothing
  kSlow,       // the correct answer, one byte per second
  kHuge,       // 200 MB of rows
  kRedirect,   // to itself
};
std::string_view to_text(Mode mode);

// Field -> its value as JSON; missing fields get a default.
using Row = std::map<std::string, std::string>;
struct App {
  std::string name;
  std::uint64_t instances = 3;
  std::vector<std::string> environment;      // NAME=VALUE, as the specification shows it
  std::map<std::string, std::string> ports;  // the hosts' by the container's
  std::vector<Row> rows;
  std::uint64_t days_old = 0;                  // since its registration
  std::vector<std::string> first_environment;  // as it was registered
};
using Apps = std::map<std::string, App>;  // key: lower_case(name), because Flux ignores case

struct Fault {
  Mode mode = Mode::kOk;
  double share = 1.0;
  std::uint64_t asked = 0;  // requests since the fault was set
};
struct FaultOrder {
  std::optional<std::size_t> backend;  // nullopt: all
  Fault fault;
};

// Limits for one PUT.
struct Limits {
  std::size_t apps = 100;
  std::size_t rows = 20'000;  // per app; enough to test 10,000 rows
};

// Read the bodies of PUT /_mock/…. An error is one sentence that names the place and what is
// allowed.
Expected<Apps, std::string> read_state(std::string_view json);
Expected<FaultOrder, std::string> read_fault(std::string_view json, std::size_t backends);

std::string json_text(std::string_view text);  // quoted and escaped

}  // namespace fluxpg::flux_api
