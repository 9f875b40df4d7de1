// The rules of NODES: its spelling, its lookups, and how a node finds its own entry.
#include <gtest/gtest.h>

#include "discovery/listing.hpp"
#include "discovery/node_list.hpp"
#include "discovery/own_entry.hpp"
#include "supervisor/daemon/config/variables.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"

namespace fluxpg::discovery {
namespace {

using Texts = std::vector<std::string>;
const std::string kA = "198.18.0.11", kB = "198.18.0.12", kC = "198.18.0.13", kInner = "198.19.0.2";

std::string setting(const std::string& typed) {
  const auto variables = daemon::clean_variables({{"NODES", typed}, {"POSTGRES_PASSWORD", "s"}, {"POSTGRES_REPLICATION_PASSWORD", "r"}});
  const auto loaded = daemon::load_settings("", daemon::environment_of(variables));
  return loaded ? loaded->settings.nodes : loaded.error();
}

TEST(NodesSetting, TakesListsAsPeopleTypeThem) {
  for (const char* typed : {"db1,198.18.0.12", " DB1 , 198.18.0.12,\r", "\"db1 198.18.0.12\"", "['db1', '198.18.0.12']",
                            "db1;198.18.0.12 # two", "- db1 # first\n- 198.18.0.12\n", "“db1,\xC2\xA0 198.18.0.12”"})
    EXPECT_EQ(setting(typed), "db1,198.18.0.12") << typed;
  EXPECT_EQ(setting("\"\""), "");
}

TEST(NodesSetting, RefusalNamesEntryAndCause) {
  const std::pair<const char*, std::string> cases[] = {{"db1,db2,DB1.", "db1. is listed twice."},
                                                       {"db1,[2001:db8::1]:5432", "2001:db8::1 is an IPv6 address"},
                                                       {"db1:5432", "db1:5432 has a port"},
                                                       {"http://db1", "http://db1 is a URL"},
                                                       {"198.18.0.256", "198.18.0.256 is not the IPv4"},
                                                       {"198.18.0.011", "198.18.0.011 is not the IPv4"},
                                                       {"198.18.0.0/24", "198.18.0.0/24 is not the IPv4"},
                                                       {"0.0.0.0", "0.0.0.0 is not the IPv4"},
                                                       {"localhost", "localhost means another machine"},
                                                       {"db1..example", "db1..example is neither"},
                                                       {"db1\nSECRET=hidden", "secret is neither"},
                                                       {",", "it names no node."}};
  for (const auto& [typed, cause] : cases)
    EXPECT_TRUE(setting(typed).starts_with("NODES (environment) is not allowed: " + cause)) << setting(typed);
}

TEST(TrustedNetworks, NeighboursOfPublicHostAreStrangers) {
  EXPECT_EQ(daemon::private_networks({"172.18.0.2", "127.0.0.1"}, {"172.18.0.0/16"}), Texts{"172.18.0.0/16"});
  EXPECT_EQ(daemon::private_networks({"203.0.113.7", "10.0.0.7"}, {"203.0.113.0/24", "10.0.0.0/8"}), Texts{"127.0.0.1/32"});
}

// The lookup of a name that is not in `dns` hangs.
struct Zone {
  explicit Zone(const Texts& entries, std::uint32_t expected = 0)
      : lookup(entries, expected, [this](const std::string& name, const auto& done) {
          if (dns.contains(name)) done(dns.at(name));
        }) {
    lookup.report_to([this](const Answer& answer) { listing.handle(now, answer); }, {});
  }
  void serve(const std::string& name, const Resolved& resolved) {
    dns.insert_or_assign(name, resolved);
    for (int i = 0; i < 40; ++i) lookup.tick(now.boot += seconds(15));
  }
  std::map<std::string, Resolved> dns;
  Now now{};
  Listing listing{{}};
  NodeLookup lookup;
};

TEST(NodeLookup, HangingNameHoldsUpNoOtherAndUnlistsNobody) {
  Zone zone({"dead", "b", kC});
  zone.serve("b", Addresses{kB});
  EXPECT_EQ(zone.listing.listed(zone.now), (Addresses{kB, kC}));
  EXPECT_EQ(zone.listing.presence(zone.now, kA), Presence::kUnknown);
  EXPECT_EQ(zone.lookup.size(), 3U);
}

TEST(NodeLookup, NameKeepsItsAddressUntilItHasAnother) {
  Zone zone({"a", kC});
  zone.serve("a", Addresses{kA});
  zone.serve("a", Addresses{"0.0.0.0"});
  zone.serve("a", unexpected(std::string("does not resolve")));
  EXPECT_EQ(zone.listing.presence(zone.now, kA), Presence::kListed);
  EXPECT_EQ(zone.lookup.problems(), Texts{"a in NODES does not resolve"});
  zone.serve("a", Addresses{kB});
  EXPECT_EQ(zone.listing.presence(zone.now, kA), Presence::kUnlisted);
  EXPECT_EQ(zone.lookup.problems(), Texts{});
}

TEST(NodeLookup, OneEntryStandsForThreeUnlessTold) {
  Zone zone({"all"});
  EXPECT_EQ(zone.lookup.size(), 0U);
  zone.serve("all", Addresses{kA});
  EXPECT_EQ(zone.lookup.size(), 3U);
  zone.serve("all", Addresses{kA, kB, kC, kInner});
  EXPECT_EQ(zone.lookup.size(), 4U);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "EXPECTED_NODES=4", zone.lookup.problems().at(0));
  EXPECT_EQ(Zone({kA}, 1).lookup.size(), 1U);
  EXPECT_EQ(Zone({kA, kB, kC}, 1).lookup.size(), 3U);
}

TEST(NodeLookup, LoopbackAndAliasesAreThisNode) {
  Zone zone({"a", kB});
  zone.lookup.set_self(kA, {kInner});
  zone.serve("a", Addresses{"127.0.1.1", kInner});
  EXPECT_EQ(zone.listing.listed(zone.now), (Addresses{kA, kB}));
  zone.serve("a", Addresses{kB});
  EXPECT_EQ(zone.lookup.problems(), Texts{"NODES names the node 198.18.0.12 twice, as a and as 198.18.0.12"});
}

std::string chosen(const Clues& clues) { return own_entry(clues).value_or(OwnAddress{}).address; }

TEST(OwnEntry, OtherNodesKnowBetterThanOwnResolver) {
  Clues clues;
  clues.listed = {kInner, kB};
  clues.interfaces = {kInner};
  EXPECT_EQ(chosen(clues), "");
  clues.waited = kCallsArriveWithin;
  EXPECT_EQ(chosen(clues), kInner);
  clues.known_as = clues.reached_at = {kA};
  EXPECT_EQ(chosen(clues), kA);
}

TEST(OwnEntry, OnlyNewNodeNeedsAnEntry) {
  for (const std::string& advertised : {std::string(), kA}) {
    Clues clues;
    clues.advertised = advertised;
    clues.entries = {kB};
    clues.listed = {kB};
    clues.known_as = clues.reached_at = {kA};
    clues.waited = minutes(1);
    EXPECT_EQ(chosen(clues), "");
    EXPECT_EQ(missing_entry(clues, 7946), "NODES (198.18.0.12) lacks this node, which is 198.18.0.11: add it.");
    clues.ran_before = true;
    EXPECT_EQ(chosen(clues), kA);
  }
}

TEST(OwnEntry, LastAddressCountsOnlyForLastSurvivor) {
  Clues clues;
  clues.ran_before = true;
  clues.last_address = kA;
  clues.waited = minutes(1);
  EXPECT_EQ(chosen(clues), kA);
  clues.others_answer = true;
  EXPECT_EQ(chosen(clues), "");
}

TEST(OwnEntry, MovesOnlyIfTheOldAddressIsReplaced) {
  const Call call{kC, {kB, kC}};
  EXPECT_TRUE(has_moved({kA, true, true}, {kB, kC}, call, true)) << "its name has changed";
  EXPECT_TRUE(has_moved({kInner, true, false}, {kInner, kB}, call, false)) << "it had guessed";
  EXPECT_TRUE(has_moved({kA, false, true, minutes(1)}, {kB}, call, false)) << "its name is loopback here";
  EXPECT_FALSE(has_moved({kA, true, true, minutes(9)}, {kA, kB}, call, false)) << "the caller's DNS is old";
  EXPECT_FALSE(has_moved({kA, false, true, minutes(9)}, {kB, kC}, call, true)) << "its name is private here";
  EXPECT_FALSE(has_moved({kB, true, false}, {kB, kC}, call, false)) << "it is listed twice";
}

TEST(Call, KeepsItsFieldsAndIgnoresNewOnes) {
  const Call call{kA, {kA, kB}, {"a", kB}};
  EXPECT_EQ(call_text(call), "198.18.0.11;198.18.0.11,198.18.0.12;a,198.18.0.12");
  EXPECT_TRUE(call_from_text(call_text(call) + ";later") == call);
  EXPECT_FALSE(call_from_text("a;;"));
}

}  // namespace
}  // namespace fluxpg::discovery
