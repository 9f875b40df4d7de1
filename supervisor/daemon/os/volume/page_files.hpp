// Reads the files of tables and indexes, and compares each page with its checksum. Each call may
// hang with the disk.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace fluxpg::daemon {

constexpr std::size_t kPageSize = 8192;

// From checksum.c. `block` counts from the start of the relation.
extern "C" std::uint16_t pg_checksum_page(char* page, std::uint32_t block);

struct PageFile {
  std::string path;  // in the data directory, such as base/5/16384.1
  std::uint64_t bytes = 0;
};
// Sorted by path. nullopt: a directory cannot be read.
std::optional<std::vector<PageFile>> page_files(const std::string& data_dir);

struct Place {
  std::string path;
  std::uint64_t offset = 0;
  bool operator==(const Place&) const = default;
};
struct BadPage {
  Place place;
  std::size_t content = 0;  // its hash
  bool unlogged = false;    // no other node has this table's rows
  bool operator==(const BadPage&) const = default;
};
struct PagesRead {
  std::uint64_t bytes = 0;  // less than was asked for: the file has ended, or is gone
  std::optional<BadPage> bad;
  bool failed = false;  // for a reason that says nothing about the pages
};
// Ends after the first bad page. It reads the disk, and leaves the cache alone.
PagesRead read_pages(const std::string& data_dir, const Place& from, std::uint64_t bytes);

// The parts of a path, as numbers in text. 0 stands for the default tablespace, and for no
// database.
// True if relation_of() can read this path, which another node may have sent.
bool is_page_file(const std::string& path);
// True for a free space map and a visibility map. PostgreSQL takes a page of zeros there for "not
// known", and fills it again.
bool is_map(const std::string& path);
// Overwrites the bad pages of such a file with zeros. That is safe at any moment, even over a page
// that PostgreSQL has just written.
void clear_bad_pages(const std::string& data_dir, const std::string& path);

struct Relation {
  std::string tablespace, database, file;
};
Relation relation_of(const std::string& path);

}  // namespace fluxpg::daemon
