#include "discovery/types.hpp"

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
  if (!network || *network == 0 || *network >= 224) return std::nullopt;
  return row;
}

std::string_view to_text(Fault fault) {
  return name_of(fault, {"unreachable", "cut_off", "timeout", "http_status", "redirect", "too_large", "not_text", "not_json",
                         "status_error", "shape", "too_many_rows", "bad_row", "foreign_app", "empty"});
}

}  // namespace fluxpg::discovery
