// Chooses PostgreSQL's settings for this machine, by its memory and the size of the data volume.
// Patroni's settings override them.
#pragma once

#include <cstdint>
#include <string>

namespace fluxpg::render {

constexpr std::uint64_t kMaxConnections = 300;  // in a new cluster; POSTGRES_SETTINGS can change it

// Lies beside the rendered file. While room is short it limits WAL, or makes transactions
// read-only. Patroni includes it last.
constexpr const char* kFullDiskFile = "full-disk.conf";

struct PostgresqlInputs {
  std::uint64_t memory = 0;  // bytes that the container may use; 0: unknown
  std::uint64_t volume = 0;  // size of the data volume in bytes; 0: unknown
  std::string data_dir;
};

std::string postgresql_conf(const PostgresqlInputs& inputs);

}  // namespace fluxpg::render
