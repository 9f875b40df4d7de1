#include "supervisor/daemon/config/render/patroni.hpp"

#include <gtest/gtest.h>
#include <yaml-cpp/yaml.h>

#include "base/random.hpp"
#include "tests/golden/golden.hpp"

namespace fluxpg::render {
namespace {

struct PatroniNode {
  daemon::Settings settings;
  daemon::Self self;
  supervisor::RunPatroni run;
};

std::string patroni_yml(const PatroniNode& node) {
  PatroniInputs in{node.settings, node.self, node.run, etcd_tls(node.settings)};
  in.postgresql_conf = "/etc/patroni/postgresql.conf";
  return render::patroni_yml(in);
}

PatroniNode patroni_inputs() {
  PatroniNode in;
  in.settings.app = "orders-db";
  in.settings.host_ports.postgres = 31000;
  in.settings.host_ports.patroni = 31001;
  in.settings.etcd_tls_dir = "/tls";
  in.settings.superuser_password = "su'per: \"secret\" #1";
  in.settings.replication_password = "$rep\\lication%{x}";
  in.self.name = "node-198-18-0-11";
  in.self.address = "198.18.0.11";
  in.run.by_name = true;
  in.run.etcd_hosts = {{"n-aa", 31002}, {"n-bb", 31012}};
  in.run.parameters = {{"work_mem", "8MB"}};
  return in;
}

// Each of the two passwords must stay unchanged.
void expect_survives(const std::string& password) {
  PatroniNode in = patroni_inputs();
  in.settings.superuser_password = password;
  in.settings.replication_password = "r" + password;
  const YAML::Node yml = YAML::Load(patroni_yml(in));
  const YAML::Node accounts = yml["postgresql"]["authentication"];
  EXPECT_EQ(accounts["superuser"]["password"].as<std::string>(), password);
  EXPECT_EQ(accounts["replication"]["password"].as<std::string>(), "r" + password);
  EXPECT_EQ(yml["restapi"]["authentication"]["password"].as<std::string>(), password);
  EXPECT_EQ(yml["scope"].as<std::string>(), "orders-db");
}

TEST(PatroniYml, EqualsGoldenFile) { expect_golden("render/patroni.yml", patroni_yml(patroni_inputs())); }

TEST(PatroniYml, RouterMayLookUpPasswordsOnlyWithLocalReads) {
  PatroniNode in = patroni_inputs();
  EXPECT_EQ(patroni_yml(in).find("fluxpg pgbouncer fluxpg_pool"), std::string::npos);
  in.settings.local_reads = true;
  EXPECT_NE(patroni_yml(in).find("fluxpg pgbouncer fluxpg_pool"), std::string::npos);
}

TEST(PatroniYml, AnnouncesHostPorts) {
  const YAML::Node yml = YAML::Load(patroni_yml(patroni_inputs()));
  EXPECT_EQ(yml["postgresql"]["listen"].as<std::string>(), "127.0.0.1:5432");
  EXPECT_EQ(yml["postgresql"]["connect_address"].as<std::string>(), "node-198-18-0-11:31000");
  EXPECT_EQ(yml["restapi"]["listen"].as<std::string>(), "127.0.0.2:8008");
  EXPECT_EQ(yml["restapi"]["connect_address"].as<std::string>(), "198.18.0.11:31001");
}

TEST(PatroniYml, TcpNeedsPassword) {
  for (const YAML::Node& line : YAML::Load(patroni_yml(patroni_inputs()))["postgresql"]["pg_hba"]) {
    const std::string rule = line.as<std::string>();
    const std::string method = rule.substr(rule.rfind(' ') + 1);
    if (rule.rfind("host", 0) == 0) {
      EXPECT_TRUE(method == "scram-sha-256" || method == "reject") << rule;
    }
    EXPECT_EQ(rule.find("trust"), std::string::npos) << rule;
  }
}

TEST(PatroniYml, UnusualPasswordsWork) {
  for (const char* password : {"'",   "\"",       "\\",        "#",    " # ",  ":",   ": ",           "- ",           "{}",         "[a]",
                               "%",   "%s",       "$HOME",     "${X}", "`id`", "&a",  "*a",           "!!int 1",      "|",          ">",
                               "@",   "~",        "null",      "no",   "0x1f", "1e3", "\u00e9\u00df", "\u65e5\u672c", "\U0001f418", "\\x41",
                               "\\n", " leading", "trailing ", "a\\"}) {
    expect_survives(password);
  }
}

TEST(PatroniYml, AnyPrintablePasswordWorks) {
  Random random(7);
  for (int run = 0; run < 300; ++run) {
    std::string password;
    const std::uint64_t length = 1 + random.below(std::uint64_t{64});
    for (std::uint64_t i = 0; i < length; ++i) password.push_back(static_cast<char>(' ' + random.below(std::uint64_t{95})));
    expect_survives(password);
  }
}

TEST(PatroniYml, NewClusterCanBeStrict) {
  PatroniNode in = patroni_inputs();
  in.run.strict_commit = true;
  EXPECT_TRUE(YAML::Load(patroni_yml(in))["bootstrap"]["dcs"]["synchronous_mode_strict"].as<bool>());
}

}  // namespace
}  // namespace fluxpg::render
