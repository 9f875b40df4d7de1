// The note in etcd that acknowledged commits may be missing.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace fluxpg::record {

struct Loss {
  std::int64_t complete_until_ms = 0;  // unix time; the database has all commits from before
  std::int64_t at_ms = 0;              // when the cluster went on
  std::string source = {};             // the node whose copy it went on from; empty: the backups
  bool operator==(const Loss&) const = default;
};

std::string losses_prefix(const std::string& app);
std::string loss_key(const std::string& app, const Loss& loss);
std::string to_json(const Loss& loss);
Loss loss_from_json(std::string_view text);  // a malformed text still tells of a loss

}  // namespace fluxpg::record
