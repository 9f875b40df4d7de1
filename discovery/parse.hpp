// Checks an answer of the Flux API, and returns its rows or the fault.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/expected.hpp"
#include "discovery/types.hpp"

namespace fluxpg::discovery {

struct ParseLimits {
  // Enough for 10,000 rows, so that the fault can say "too many rows".
  std::size_t max_bytes = 4 << 20;
  // Flux runs at most 100 instances of an app, and may list two addresses for each
  std::size_t max_rows = 1000;
};

// `backend` is the header FLUXNODE, or the base URL. A row that cannot be read is only counted,
// because Flux may keep it for as long as its host runs. At least one row must be readable.
Answer parse_locations(std::string_view app, const std::string& backend, int http_status,
                       std::string_view body, const ParseLimits& limits);
// `instances` of /apps/appspecifications/{app}, between 1 and 100.
Expected<std::uint32_t, Bad> parse_instances(std::string_view app, const std::string& backend,
                                             int http_status, std::string_view body);
// Reads a date as JavaScript writes it, such as "2026-06-20T08:00:00.000Z". The milliseconds may be
// missing.
std::optional<WallPoint> date_from_text(std::string_view text);
// The IPv4 address of the host, from `data.ip` of its hostinfo. The error is one sentence.
Expected<std::string, std::string> parse_hostinfo(int http_status, std::string_view body);

}  // namespace fluxpg::discovery
