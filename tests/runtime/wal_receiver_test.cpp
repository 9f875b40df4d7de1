#include "supervisor/daemon/processes/wal_receiver.hpp"

#include <gtest/gtest.h>

namespace fluxpg::runtime {
namespace {

// Written by Patroni 4.0.7.
std::string conf(const std::string& host) {
  return "include 'postgresql.base.conf'\n\nwal_level = 'replica'\n\n# recovery.conf\nprimary_conninfo = 'dbname=postgres user=replicator "
         "passfile=/var/lib/postgresql/.pgpass_patroni host=" +
         host + " port=5432 sslmode=prefer'\nprimary_slot_name = 'a'\n";
}

TEST(WalReceiverTest, FindsPrimaryOfStandby) {
  EXPECT_TRUE(follows(conf("node-198-18-0-1"), "node-198-18-0-1"));
  EXPECT_FALSE(follows(conf("node-198-18-0-11"), "node-198-18-0-1"));
  EXPECT_FALSE(follows(conf("198.18.0.1"), "node-198-18-0-1"));
  EXPECT_FALSE(follows("# primary_conninfo = 'host=a '\n", "a"));
  EXPECT_TRUE(follows("\nprimary_conninfo = 'host=a'", "a"));
  EXPECT_FALSE(follows("", "a"));
}

}  // namespace
}  // namespace fluxpg::runtime
