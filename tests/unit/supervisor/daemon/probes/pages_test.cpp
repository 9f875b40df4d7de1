#include <gtest/gtest.h>

#include <cstring>
#include <filesystem>

#include "supervisor/daemon/probes/disk/disk_usage.hpp"
#include "supervisor/daemon/probes/disk/page_checker.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

using namespace supervisor::health;

// The container tests compare the checksum with PostgreSQL's own.
std::string sound_pages(std::uint32_t first, std::uint32_t count) {
  std::string all;
  for (std::uint32_t block = first; block < first + count; ++block) {
    std::string page(kPageSize, 'x');
    const std::uint16_t sum = pg_checksum_page(page.data(), block);
    std::memcpy(&page[8], &sum, sizeof sum);
    all += page;
  }
  return all;
}

class Pages : public ::testing::Test {
 protected:
  void put(const std::string& path, const std::string& content) const {
    std::filesystem::create_directories(std::filesystem::path(scratch / path).parent_path());
    scratch.write(path, content);
  }
  std::string walk(std::uint64_t step, Place from = {}) const {
    std::string all;
    for (PageWalk walk{std::move(from)}; !walk.ended;) {
      walk.step(scratch / ".", step);
      for (const BadPage& page : walk.found) {
        const std::string text = page.place.path + ":" + std::to_string(page.place.offset / kPageSize) + (page.unlogged ? "u " : " ");
        all += text;
      }
    }
    return all;
  }

  const fluxpg::test::Scratch scratch;
};

TEST_F(Pages, EveryKindOfFileIsReadInStepsOfAnySize) {
  const std::string noise(kPageSize, 'n');
  put("base/5/10", sound_pages(0, 300) + std::string(kPageSize, '\0') + "half a page");
  put("base/5/10.1", sound_pages(131072, 2) + sound_pages(2, 1));
  put("base/5/11_vm", sound_pages(0, 1) + noise);
  put("base/5/12", noise);
  put("base/5/12_init", "");
  put("global/13", sound_pages(0, 200) + noise);
  put("pg_tblspc/7/PG_17_1/5/14", noise);
  for (const char* other : {"base/5/t3_15", "base/5/pg_filenode.map", "base/pgsql_tmp/16", "global/pg_control"}) put(other, noise);
  for (const std::uint64_t step : {kPageSize, 3 * kPageSize + 1, 64 * kMb})
    EXPECT_EQ(walk(step), "base/5/10.1:2 base/5/11_vm:1 base/5/12:0u global/13:200 pg_tblspc/7/PG_17_1/5/14:0 ");
  EXPECT_EQ(walk(kMb, {"global/12", 5 * kPageSize}), "global/13:200 pg_tblspc/7/PG_17_1/5/14:0 ") << "after a file that is gone";
}

TEST_F(Pages, EmptyDirectoryIsNeverVerified) {
  PageWalk walk;
  walk.step(scratch / ".", kMb);
  EXPECT_FALSE(walk.ended);
}

TEST_F(Pages, UsageNamesTheLargestFirst) {
  put("base/5/10", std::string(3 * kMb, 'x'));
  put("base/pgsql_tmp/pgsql_tmp41.0", std::string(kMb, 'x'));
  put("base/pgsql_tmp/pgsql_tmp41.1.fileset/a", std::string(kMb, 'x'));
  EXPECT_EQ(temporary_bytes(scratch / ".").at(41) / kMb, 2U);
  EXPECT_EQ(what_fills(scratch / ".", {10 * kMb, 5 * kMb}), "3 MB of tables and indexes, 2 MB of temporary files of queries");
}

}  // namespace
}  // namespace fluxpg::daemon
