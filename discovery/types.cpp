#include "discovery/types.hpp"

#include <algorithm>
#include <tuple>

#include "base/endpoint.hpp"
#include "base/ids.hpp"
#include "base/names.hpp"

namespace fluxpg::discovery {

std::optional<Row> row_from_ip(std::string_view ip) {
  Row row;
  if (const auto endpoint = endpoint_from_text(ip)) {
    row = {endpoint->address, endpoint->port};
  } else if (is_ipv4(ip)) {
    row.address = ip;
  } else {
    return std::nullopt;
  }
  const auto network = number_from_decimal(row.address.substr(0, row.address.find('.')));
  if (!network || *network == 0 || *network >= 224)
    return std::nullopt;
  return row;
}

std::string_view to_text(Fault fault) {
  return name_of(fault, {"unreachable", "cut_off", "timeout", "http_status", "redirect",
                         "too_large", "not_text", "not_json", "status_error", "shape",
                         "too_many_rows", "bad_row", "foreign_app", "empty"});
}

std::size_t rows_before(const std::vector<Row>& rows, const std::string& address) {
  const auto own = std::ranges::find(rows, address, &Row::address);
  std::size_t older = 0;
  for (const Row& row : rows) {
    // As in FluxOS, a row without a date is the oldest, and the address as text decides between
    // equal dates.
    const auto is_older = [&](const std::optional<WallPoint>& since) {
      return own == rows.end() ||
             std::tie(since, row.address) < std::tie(own->running_since, own->address);
    };
    if (is_older(row.running_since))
      ++older;
    older += static_cast<std::size_t>(std::ranges::count_if(row.twins_since, is_older));
  }
  return older;
}

}  // namespace fluxpg::discovery
