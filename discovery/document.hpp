// Picks the few fields that fluxpg needs from an answer of the Flux API.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/expected.hpp"

namespace fluxpg::discovery {

struct Fields {  // a field of another type counts as missing
  std::optional<std::string> name, ip, message, running_since;
  std::optional<std::uint64_t> instances;
};

struct Document {
  enum class Data {
    kMissing,
    kOther,
    kObject,
    kList
  };
  bool is_object = false;  // the answer itself is an object
  bool repeats = false;    // a needed field appears twice
  std::optional<std::string> status;
  Data data = Data::kMissing;
  Fields fields;             // of "data", if it is an object
  std::size_t items = 0;     // in "data", if it is a list
  std::vector<Fields> rows;  // the first `max_rows` objects
};

enum class Unreadable {
  kSyntax,
  kTooDeep
};
constexpr std::size_t kMaxDepth = 32;  // answers have 3 levels

// Time and memory grow linearly with the size of the answer.
Expected<Document, Unreadable> pick(std::string_view json, std::size_t max_rows);

}  // namespace fluxpg::discovery
