// Any answer of the Flux API gives checked values, or one line that says what is wrong.
#include <functional>

#include "base/check.hpp"
#include "base/endpoint.hpp"
#include "discovery/history.hpp"
#include "discovery/parse.hpp"
#include "supervisor/daemon/config/public_secrets.hpp"
#include "tests/fuzz/checks.hpp"

using namespace fluxpg;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view body(reinterpret_cast<const char*>(data), size);
  const discovery::ParseLimits limits{.max_rows = 8};  // small, so that short inputs reach it
  const discovery::Answer answer = discovery::parse_locations("orders", "backend", 200, body, limits);
  if (const auto* good = std::get_if<discovery::Good>(&answer)) {
    CHECK(!good->rows.empty() && good->rows.size() <= limits.max_rows);
    CHECK(std::adjacent_find(good->rows.begin(), good->rows.end(), std::greater_equal()) == good->rows.end());
    for (const discovery::Row& row : good->rows) CHECK(is_ipv4(row.address) && row.api_port != 0);
  } else {
    CHECK(fuzz::is_one_line(std::get<discovery::Bad>(answer).detail));
  }
  CHECK(std::holds_alternative<discovery::Bad>(discovery::parse_locations("orders", "backend", 502, body, limits)));

  const auto instances = discovery::parse_instances("orders", "backend", 200, body);
  CHECK(instances ? *instances >= 1 && *instances <= 100 : fuzz::is_one_line(instances.error().detail));
  const auto address = discovery::parse_hostinfo(200, body);
  CHECK(address ? is_ipv4(*address) : fuzz::is_one_line(address.error()));
  for (const std::string& name : daemon::secrets_shown(discovery::read_specification(std::string(body)).variables))
    CHECK(fuzz::is_one_line(name));
  const discovery::History history = discovery::read_history(std::string(body));
  CHECK(!history.registered || *history.registered >= WallPoint{});
  return 0;
}
