#include "supervisor/daemon/config/render/haproxy.hpp"

#include <gtest/gtest.h>

#include "tests/golden/golden.hpp"

namespace fluxpg::render {
namespace {

const ProxyServer kOne{"198.18.0.11", 8008};
const ProxyServer kTwo{"198.18.0.12", 31001};
const ProxyServer kThree{"198.18.0.13", 8008};

ProxySlots slots(std::initializer_list<std::optional<ProxyServer>> first) {
  ProxySlots result(first);
  result.resize(kProxySlots);
  return result;
}

HaproxyInputs inputs() {
  HaproxyInputs in;
  in.gateway = "198.18.0.1";
  in.trusted_networks = "10.0.0.0/8 198.18.0.0/15";
  in.slots = slots({kOne, {}, kTwo});
  return in;
}

std::string haproxy_cfg(const HaproxyInputs& in, const std::string& address = "203.0.113.7") {
  daemon::Settings settings;
  settings.etcd_tls_dir = "/tls";
  return render::haproxy_cfg(settings, {"", "", address, "198.18.0.10"}, in);
}

TEST(Haproxy, EqualsGoldenFile) { expect_golden("render/haproxy.cfg", haproxy_cfg(inputs())); }

TEST(Haproxy, GatewayOfPublicHostIsNotTrusted) {
  HaproxyInputs in = inputs();
  in.anybody = "198.18.0.1";
  EXPECT_NE(haproxy_cfg(in).find("setenv ANYBODY \"198.18.0.1\"\n"), std::string::npos);
}

TEST(Haproxy, OnlyServersNeedNoRestart) {
  HaproxyInputs changed = inputs();
  changed.slots = slots({kThree});
  EXPECT_FALSE(needs_restart(haproxy_cfg(inputs()), haproxy_cfg(changed)));
  // A new address needs a new certificate.
  EXPECT_TRUE(needs_restart(haproxy_cfg(inputs()), haproxy_cfg(changed, "203.0.113.8")));
}

TEST(Haproxy, ServersKeepTheirSlots) {
  EXPECT_EQ(place({}, {kOne, kTwo}), slots({kOne, kTwo}));
  EXPECT_EQ(place(slots({kOne, kTwo}), {kThree, kTwo}), slots({kThree, kTwo}));
  EXPECT_EQ(place(slots({kOne, kTwo}), {kTwo, kOne, kThree}), slots({kOne, kTwo, kThree}));
  EXPECT_EQ(place(slots({kOne, kTwo}), {kTwo}), slots({{}, kTwo}));
}

TEST(Haproxy, SurplusServersAreOmitted) {
  std::vector<ProxyServer> many;
  for (std::uint16_t i = 0; i < 40; ++i) many.push_back({"198.18.0.11", static_cast<std::uint16_t>(6000 + i)});
  EXPECT_EQ(place({}, many).back(), many[kProxySlots - 1]);
}

// Answers of HAProxy 2.6 and 3.0.
TEST(Haproxy, CurrentSlotsAreRead) {
  const char* answer =
      "1\n# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight srv_time_since_last_change ...\n"
      "4 primary 1 own 127.0.0.1 0 0 1 1 5 17 2 0 6 0 0 0 - 5432 - 0 8008 - - 8008\n"
      "4 primary 2 node1 198.18.0.11 2 4 1 1 3 15 3 3 6 0 0 0 - 8008 - 1 0 - - 0\n"
      "4 primary 3 node2 198.18.0.12 0 1 1 1 4 17 2 0 6 0 0 0 - 31001 - 1 0 - - 0\n"
      "4 primary 4 node3 198.18.0.12 0 0 1 1 4 17 2 0 6 0 0 0 - 31001 - 1 0 - - 0\n"
      "4 primary 5 node4 0.0.0.0 0 5 1 1 5 1 0 0 14 0 0 0 - 1 - 0 1 - - 1\n\n";
  EXPECT_EQ(slots_from_haproxy(answer), slots({kOne, {}, kTwo}));
  EXPECT_EQ(slots_from_haproxy("Unknown command\n4 primary 2 node99 a\nx x x node1 x x x x x x x x x x x x x x x x x x x x x\n"),
            slots({}));
}

TEST(Haproxy, OnlyChangedSlotsAreSent) {
  EXPECT_TRUE(haproxy_commands(slots({kOne}), slots({kOne})).empty());
  const auto commands = haproxy_commands(slots({kOne, kThree}), slots({kOne, kTwo}));
  ASSERT_EQ(commands.size(), 8U);
  EXPECT_TRUE(commands[0].ends_with("state ready;set server is_primary/node2 health down"));
  EXPECT_EQ(commands[2],
            "set server primary/node2 state maint;shutdown sessions server primary/node2;"
            "set server primary/node2 addr 198.18.0.12 port 31001;set server primary/node2 state ready");
  EXPECT_EQ(haproxy_commands(slots({kOne}), slots({}))[7], "set server replica/node1 state maint;shutdown sessions server replica/node1");
}

TEST(Haproxy, TrustedInternetKeepsItsLimits) {
  HaproxyInputs in = inputs();
  in.trusted_networks = "203.0.113.9 0.0.0.0/0";
  EXPECT_NE(haproxy_cfg(in).find("APPLICATIONS \"127.0.0.1 203.0.113.9 10.0.0.0/8 "), std::string::npos);
}

}  // namespace
}  // namespace fluxpg::render
