#include "supervisor/daemon/config/render/hosts.hpp"

#include <gtest/gtest.h>

#include "tests/golden/golden.hpp"

namespace fluxpg::render {
namespace {

const std::string kOld = "127.0.0.1\tlocalhost\n::1 ip6-localhost\n\n# kept\n198.18.0.11 abc\n";
const std::vector<supervisor::Host> kEntries{{"n-aa", "198.18.0.11"}, {"n-bb", "198.18.0.12"}};

TEST(Hosts, EqualsGoldenFile) { expect_golden("render/hosts", with_our_hosts(kOld, kEntries)); }

TEST(Hosts, OtherLinesStay) { EXPECT_EQ(with_our_hosts(kOld, kEntries).substr(0, kOld.size()), kOld); }

TEST(Hosts, SecondRunChangesNothing) {
  const std::string once = with_our_hosts(kOld, kEntries);
  EXPECT_EQ(with_our_hosts(once, kEntries), once);
}

TEST(Hosts, NewAddressReplacesOldOne) {
  const std::string moved = with_our_hosts(with_our_hosts(kOld, kEntries), {{"n-aa", "198.18.0.99"}});
  EXPECT_EQ(moved, with_our_hosts(kOld, {{"n-aa", "198.18.0.99"}}));
  EXPECT_EQ(moved.find("n-bb"), std::string::npos);
}

TEST(Hosts, NodeNamesStayIfAsked) {
  const std::string before = with_our_hosts(kOld, {{"n-aa", "198.18.0.11"}, {"node-198-18-0-11", "255.255.255.255"}});
  const std::string kept = with_our_hosts(before, {{"n-aa", "198.18.0.99"}}, true);
  EXPECT_NE(kept.find("198.18.0.99 n-aa\n255.255.255.255 node-198-18-0-11\n"), std::string::npos) << kept;
  EXPECT_EQ(with_our_hosts(kept, {}).find("node-"), std::string::npos);
}

TEST(Hosts, MissingLineEndIsAdded) { EXPECT_EQ(with_our_hosts("127.0.0.1 localhost", {}), with_our_hosts("127.0.0.1 localhost\n", {})); }

TEST(Hosts, UnfinishedBlockIsRepaired) {
  std::string torn = with_our_hosts(kOld, kEntries);
  torn.resize(torn.find("# fluxpg end"));
  torn += "10.0.0.1 added-later\n";
  EXPECT_EQ(with_our_hosts(torn, kEntries), with_our_hosts(kOld + "10.0.0.1 added-later\n", kEntries));
}

TEST(Hosts, InvalidEntriesAreOmitted) {
  const std::string clean = with_our_hosts(kOld, {});
  EXPECT_EQ(with_our_hosts(kOld, {{"n-aa", "1.2.3.4\n6.6.6.6 postgres"}, {"n bb", "1.2.3.4"}, {"", "1.2.3.4"}, {"n-cc", "1.2.3"}}), clean);
}

}  // namespace
}  // namespace fluxpg::render
