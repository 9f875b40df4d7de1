#include "discovery/parse.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/text.hpp"
#include "discovery/document.hpp"

namespace fluxpg::discovery {
namespace {

constexpr std::size_t kMaxBackend = 128;  // bytes of a backend's name that are kept
constexpr std::size_t kMaxQuote = 80;     // bytes of an answer that are quoted in a message

Bad bad(Fault fault, std::string detail) {
  return Bad{"", fault, std::move(detail)};
}

std::string quote_of(std::string_view text) {
  return printable_ascii(text.substr(0, kMaxQuote));
}

using Data = Document::Data;

// Checks what all routes share: HTTP status, UTF-8, and {"status":"success","data":…}.
Expected<Document, Bad> envelope(int http_status, std::string_view body,
                                 const ParseLimits& limits) {
  if (http_status >= 300 && http_status < 400) {
    return unexpected(bad(Fault::kRedirect,
                          "HTTP " + std::to_string(http_status) + ": redirects are not followed"));
  }
  if (http_status != 200)
    return unexpected(
        bad(Fault::kHttpStatus, "HTTP " + std::to_string(http_status) + " instead of 200"));
  if (body.size() > limits.max_bytes) {
    return unexpected(bad(Fault::kTooLarge, "the answer has more than " +
                                                std::to_string(limits.max_bytes) + " bytes"));
  }
  if (!is_utf8(body))
    return unexpected(bad(Fault::kNotText, "the answer is not UTF-8"));

  auto document = pick(body, limits.max_rows);
  if (!document && document.error() == Unreadable::kTooDeep) {
    return unexpected(bad(Fault::kShape, "the answer is nested deeper than " +
                                             std::to_string(kMaxDepth) + " levels"));
  }
  if (!document)
    return unexpected(
        bad(Fault::kNotJson, "the answer is not complete JSON: \"" + quote_of(body) + "\""));
  if (!document->is_object)
    return unexpected(bad(Fault::kShape, "the answer is JSON, but not an object"));
  if (document->repeats)
    return unexpected(bad(Fault::kShape, "a field appears twice"));
  if (document->status == "error") {
    return unexpected(bad(
        Fault::kStatusError,
        "the API reports an error: " + quote_of(document->fields.message.value_or("no message"))));
  }
  if (document->status != "success")
    return unexpected(bad(Fault::kShape, "\"status\" is neither \"success\" nor \"error\""));
  if (document->data == Data::kMissing)
    return unexpected(bad(Fault::kShape, "\"data\" is missing"));
  return std::move(*document);
}

Expected<Row, Bad> row(std::string_view app, const Fields& fields) {
  if (!fields.name)
    return unexpected(bad(Fault::kBadRow, "a row has no name"));
  if (lower_case(*fields.name) != lower_case(app)) {
    return unexpected(
        bad(Fault::kForeignApp, "a row belongs to the app \"" + quote_of(*fields.name) + "\""));
  }
  if (!fields.ip)
    return unexpected(bad(Fault::kBadRow, "a row has no ip"));
  auto result = row_from_ip(*fields.ip);
  if (!result)
    return unexpected(bad(Fault::kBadRow, "the ip \"" + quote_of(*fields.ip) +
                                              "\" is not IPv4 or IPv4:PORT of a host"));
  result->running_since = date_from_text(fields.running_since.value_or(""));
  return *result;
}

// Of two instances behind one address, the older one stays.
std::vector<Row> one_per_address(std::vector<Row> rows) {
  std::ranges::sort(rows, {}, [](const Row& each) {
    return std::tie(each.address, each.running_since, each.api_port);
  });
  std::vector<Row> merged;
  for (Row& each : rows) {
    if (merged.empty() || merged.back().address != each.address) {
      merged.push_back(std::move(each));
    } else if (merged.back().api_port != each.api_port) {
      merged.back().twins_since.push_back(each.running_since);
    }
  }
  return merged;
}

Expected<Good, Bad> locations(std::string_view app, int http_status, std::string_view body,
                              const ParseLimits& limits) {
  const auto document = envelope(http_status, body, limits);
  if (!document)
    return unexpected(document.error());
  if (document->data != Data::kList)
    return unexpected(bad(Fault::kShape, "\"data\" is not a list"));
  if (document->items == 0)
    return unexpected(bad(Fault::kEmpty, "an empty list; this backend may have lost its data"));
  if (document->items > limits.max_rows) {
    const std::string count = std::to_string(document->items);
    return unexpected(
        bad(Fault::kTooManyRows,
            count + " rows, but at most " + std::to_string(limits.max_rows) + " are accepted"));
  }
  std::vector<Row> readable;
  Bad last_fault = bad(Fault::kBadRow, "a row is not an object");
  for (const Fields& fields : document->rows) {
    const auto checked = row(app, fields);
    if (checked) {
      readable.push_back(*checked);
    } else if (checked.error().fault == Fault::kBadRow) {
      last_fault = checked.error();
    } else {
      return unexpected(checked.error());
    }
  }
  if (readable.empty())
    return unexpected(last_fault);
  const std::size_t unreadable = document->items - readable.size();
  return Good{
      .backend = "", .rows = one_per_address(std::move(readable)), .unreadable = unreadable};
}

}  // namespace

std::optional<WallPoint> date_from_text(std::string_view text) {
  const auto has_shape = [text](std::string_view shape) {
    return std::ranges::equal(text, shape, [](char c, char wanted) {
      return wanted == '0' ? c >= '0' && c <= '9' : c == wanted;
    });
  };
  const bool has_milliseconds = has_shape("0000-00-00T00:00:00.000Z");
  if (!has_milliseconds && !has_shape("0000-00-00T00:00:00Z"))
    return std::nullopt;
  const auto number = [text](std::size_t at, std::size_t digits) {
    return std::stoi(std::string(text.substr(at, digits)));
  };
  const int year = number(0, 4);
  const std::chrono::year_month_day date = std::chrono::year(year) / number(5, 2) / number(8, 2);
  if (!date.ok() || year < 1970 || year > 2200)
    return std::nullopt;  // other years would overflow
  const Duration time =
      std::chrono::hours(number(11, 2)) + minutes(number(14, 2)) + seconds(number(17, 2));
  return WallPoint(std::chrono::sys_days(date).time_since_epoch() + time +
                   milliseconds(has_milliseconds ? number(20, 3) : 0));
}

Answer parse_locations(std::string_view app, const std::string& backend, int http_status,
                       std::string_view body, const ParseLimits& limits) {
  const std::string name = printable_ascii(backend.substr(0, kMaxBackend));
  auto result = locations(app, http_status, body, limits);
  if (!result) {
    result.error().backend = name;
    return std::move(result.error());
  }
  result->backend = name;
  return std::move(*result);
}

Expected<std::uint32_t, Bad> parse_instances(std::string_view app, const std::string& backend,
                                             int http_status, std::string_view body) {
  const auto fail = [&](Bad what) {
    what.backend = printable_ascii(backend.substr(0, kMaxBackend));
    return unexpected(std::move(what));
  };
  const auto document = envelope(http_status, body, ParseLimits{});
  if (!document)
    return fail(document.error());
  const Fields& fields = document->fields;
  if (!fields.name)
    return fail(bad(Fault::kShape, "the specification has no name"));
  if (lower_case(*fields.name) != lower_case(app)) {
    return fail(bad(Fault::kForeignApp,
                    "the specification belongs to the app \"" + quote_of(*fields.name) + "\""));
  }
  if (!fields.instances)
    return fail(bad(Fault::kShape, "\"instances\" is not a number"));
  if (*fields.instances < 1 || *fields.instances > 100) {
    return fail(bad(Fault::kShape, "\"instances\" is " + std::to_string(*fields.instances) +
                                       ", but must be 1 to 100"));
  }
  return static_cast<std::uint32_t>(*fields.instances);
}

Expected<std::string, std::string> parse_hostinfo(int http_status, std::string_view body) {
  const auto document = envelope(http_status, body, ParseLimits{});
  if (!document)
    return unexpected(document.error().detail);
  const auto& ip = document->fields.ip;
  if (!ip)
    return unexpected(std::string("hostinfo has no ip"));
  const auto found = row_from_ip(*ip);
  if (!found)
    return unexpected("hostinfo's ip \"" + quote_of(*ip) + "\" is not IPv4 or IPv4:PORT of a host");
  return found->address;
}

}  // namespace fluxpg::discovery
