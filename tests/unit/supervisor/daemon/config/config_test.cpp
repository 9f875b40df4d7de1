#include "supervisor/daemon/config/config.hpp"

#include <gtest/gtest.h>

#include "supervisor/daemon/config/config_table.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

using Variables = std::map<std::string, std::string>;

Expected<Loaded, std::string> load(Variables variables, const std::string& yaml = "", const std::string& name = "fluxpg.yml") {
  const test::Scratch scratch;
  variables.try_emplace("POSTGRES_SUPERUSER_PASSWORD", "s");
  variables.try_emplace("POSTGRES_REPLICATION_PASSWORD", "r");
  const std::string file = yaml.empty() ? "" : scratch.write(name, yaml);
  auto loaded = load_settings(file, [&](const std::string& key) -> std::optional<std::string> {
    const auto found = variables.find(key);
    return found == variables.end() ? std::nullopt : std::optional(found->second);
  });
  if (loaded) return loaded;
  std::string sentence = loaded.error();  // the temporary path differs in each run
  for (std::size_t at = sentence.find(scratch / ""); at != std::string::npos; at = sentence.find(scratch / "")) {
    sentence.erase(at, (scratch / "").size());
  }
  return unexpected(sentence);
}

std::string refusal(const Variables& variables, const std::string& yaml = "") {
  const auto loaded = load(variables, yaml);
  return loaded ? "accepted" : loaded.error();
}

TEST(Config, TwoPasswordsAreEnough) {
  const auto loaded = load({});
  ASSERT_TRUE(loaded) << loaded.error();
  const Settings& s = loaded->settings;
  EXPECT_EQ(s.app, "myapp-postgres");
  EXPECT_EQ(s.ports, gossip::Ports{});
  EXPECT_EQ(s.host_ports, s.ports);
  EXPECT_EQ(s.secrets, std::vector<std::string>{"r"});
  EXPECT_EQ(s.postgres_bin_dir, "/usr/lib/postgresql/17/bin");
}

TEST(Config, EnvironmentOverridesFile) {
  const auto loaded = load({{"GOSSIP_PORT", "7001"}, {"ETCD_PEER_PORT", ""}, {"HOST_GOSSIP_PORT", "31001"}},
                           "ports:\n  gossip: 7000\n  etcd_peer: 7002\nrules:\n  lease_ttl: 2s\n");
  ASSERT_TRUE(loaded) << loaded.error();
  EXPECT_EQ(loaded->settings.ports.gossip, 7001);
  EXPECT_EQ(loaded->settings.ports.etcd_peer, 7002);
  EXPECT_EQ(loaded->settings.host_ports.gossip, 31001);
  EXPECT_EQ(loaded->settings.host_ports.etcd_peer, 7002);
  EXPECT_EQ(loaded->settings.rules.lease_ttl, seconds(2));
}

TEST(Config, UsersAbsenceWindowHoldsForEvictions) {
  EXPECT_EQ(load({})->settings.listing.eviction_window(), seconds(20));
  EXPECT_EQ(load({{"ABSENCE_WINDOW", "60s"}})->settings.listing.eviction_window(), seconds(60));
}

TEST(Config, FluxAppNameIsDefault) {
  EXPECT_EQ(load({{"FLUX_APP_NAME", "orders"}})->settings.app, "orders");
  EXPECT_EQ(load({{"FLUX_APP_NAME", "orders"}, {"APP_NAME", "bills"}})->settings.app, "bills");
}

TEST(Config, AnyPrintablePasswordWorks) {
  const std::string odd = "$a'b\"c{d}#e: f\\g%h,i";
  const auto loaded = load({{"POSTGRES_SUPERUSER_PASSWORD", odd}, {"POSTGRES_REPLICATION_PASSWORD", odd}});
  ASSERT_TRUE(loaded) << loaded.error();
  EXPECT_EQ(loaded->settings.superuser_password, odd);
  EXPECT_EQ(loaded->settings.secrets, std::vector<std::string>{odd});
}

TEST(Config, SecretsAndUrlsKeepOrder) {
  const auto loaded = load({{"CLUSTER_SECRET", "0123456789abcdef,fedcba9876543210"}, {"FLUX_API_URL", "https://a.example/,http://b:8080"}});
  ASSERT_TRUE(loaded) << loaded.error();
  EXPECT_EQ(loaded->settings.secrets, (std::vector<std::string>{"0123456789abcdef", "fedcba9876543210"}));
  EXPECT_EQ(loaded->settings.flux_urls, (std::vector<std::string>{"https://a.example", "http://b:8080"}));
}

struct BadCase {
  Variables variables;
  const char* yaml;
  const char* sentence;
};

const BadCase kBadCases[] = {
    {{}, "portz:\n  gossip: 1\n", "portz (fluxpg.yml:1) is not a setting: fluxpgd --reference lists them all."},
    {{}, "app_name: a\nports:\n  gosip: 1\n", "ports.gosip (fluxpg.yml:3) is not a setting: fluxpgd --reference lists them all."},
    {{}, "rules:\n  a:\n    b: 1\n", "rules.a (fluxpg.yml:2) is not a setting: fluxpgd --reference lists them all."},
    {{}, "ports: 3\n", "ports (fluxpg.yml:1) is not allowed: it is a section and needs settings below it."},
    {{}, "ports:\n  gossip: [1]\n", "ports.gossip (fluxpg.yml:2) is not allowed: a single value is needed, not a list or a section."},
    {{}, "app_name: a\napp_name: b\n", "app_name (fluxpg.yml:2) is not allowed: it is already set at fluxpg.yml:1."},
    {{}, "- a\n", "The configuration file fluxpg.yml is not allowed: it needs settings as \"name: value\", some in sections."},
    {{}, "a: [\n", "fluxpg.yml:2 is not valid YAML: end of sequence flow not found."},
    {{{"GOSSIP_PORT", "0"}}, "", "GOSSIP_PORT = \"0\" (environment) is not allowed: a port from 1 to 65535 is needed."},
    {{}, "ports:\n  gossip: 70000\n", "ports.gossip = \"70000\" (fluxpg.yml:2) is not allowed: a port from 1 to 65535 is needed."},
    {{{"ETCD_PEER_PORT", "2380x"}}, "", "ETCD_PEER_PORT = \"2380x\" (environment) is not allowed: a port from 1 to 65535 is needed."},
    {{{"GOSSIP_PORT", "-1"}}, "", "GOSSIP_PORT = \"-1\" (environment) is not allowed: a port from 1 to 65535 is needed."},
    {{{"ETCD_PEER_PORT", "2379"}}, "", "ETCD_PEER_PORT = \"2379\" (environment) is not allowed: ETCD_CLIENT_PORT has that port already."},
    {{{"POSTGRES_PORT", "7946"}}, "", "POSTGRES_PORT = \"7946\" (environment) is not allowed: GOSSIP_PORT has that port already."},
    {{},
     "host_ports:\n  gossip: 8008\n",
     "host_ports.gossip = \"8008\" (fluxpg.yml:2) is not allowed: HOST_PATRONI_API_PORT has that port already."},
    {{{"ABSENCE_WINDOW", "90x"}},
     "",
     "ABSENCE_WINDOW = \"90x\" (environment) is not allowed: a duration from 10s to 24h, such as 500ms, 15s, 10m or 2h, is needed."},
    {{{"ABSENCE_WINDOW", "90"}},
     "",
     "ABSENCE_WINDOW = \"90\" (environment) is not allowed: it has no unit; a duration from 10s to 24h, such as 500ms, 15s, 10m or 2h, is "
     "needed."},
    {{},
     "rules:\n  lease_ttl: 1s\n",
     "rules.lease_ttl = \"1s\" (fluxpg.yml:2) is not allowed: a duration from 2s to 1m, such as 500ms, 15s, 10m or 2h, is needed."},
    {{{"TARGET_VOTERS", "10"}}, "", "TARGET_VOTERS = \"10\" (environment) is not allowed: a whole number from 1 to 9 is needed."},
    {{{"POSTGRES_SUPERUSER_PASSWORD", ""}},
     "",
     "POSTGRES_SUPERUSER_PASSWORD (or postgres.superuser_password in the configuration file) is missing: a password of printable "
     "characters is "
     "needed."},
    {{{"POSTGRES_REPLICATION_PASSWORD", ""}},
     "",
     "POSTGRES_REPLICATION_PASSWORD (or postgres.replication_password in the configuration file) is missing: a password of printable "
     "characters is needed."},
    {{{"POSTGRES_SUPERUSER_PASSWORD", "hid\nden"}},
     "",
     "POSTGRES_SUPERUSER_PASSWORD (environment) is not allowed: printable characters are needed."},
    {{{"CLUSTER_SECRET", "short"}}, "", "CLUSTER_SECRET (environment) is not allowed: at least 16 printable characters are needed."},
    {{{"CLUSTER_SECRET", "0123456789abcdef,"}},
     "",
     "CLUSTER_SECRET (environment) is not allowed: at least 16 printable characters are needed."},
    {{{"TRUSTED_NETWORKS", "10.0.0.0/8,10.0.0.0/33"}},
     "",
     "TRUSTED_NETWORKS = \"10.0.0.0/8,10.0.0.0/33\" (environment) is not allowed: networks such as 198.18.0.0/15 are needed, with commas "
     "between them."},
    {{{"EVICTIONS", "off"}},
     "",
     "EVICTIONS = \"off\" (environment) is not allowed: this setting is not a switch; enforce or shadow is needed."},
    {{{"ADVERTISE_ADDRESS", "1.2.3"}},
     "",
     "ADVERTISE_ADDRESS = \"1.2.3\" (environment) is not allowed: an IPv4 address such as 198.18.0.11 is needed."},
    {{{"FLUX_API_URL", "ftp://x"}},
     "",
     "FLUX_API_URL = \"ftp://x\" (environment) is not allowed: http:// or https:// URLs without a query are needed."},
    {{{"FLUX_API_URL", "http://"}},
     "",
     "FLUX_API_URL = \"http://\" (environment) is not allowed: http:// or https:// URLs without a query are needed."},
    {{{"APP_NAME", "a/b"}}, "", "APP_NAME = \"a/b\" (environment) is not allowed: 1 to 64 letters, digits, '-' or '_' are needed."},
    {{{"APP_NAME", std::string(65, 'a')}},
     "",
     "APP_NAME = \"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\" (environment) is not allowed: 1 to 64 letters, "
     "digits, "
     "'-' or '_' are needed."},
    {{{"DATA_DIR", "here"}}, "", "DATA_DIR = \"here\" (environment) is not allowed: an absolute path is needed."},
    {{}, "patroni:\n  manage: maybe\n", "patroni.manage = \"maybe\" (fluxpg.yml:2) is not allowed: true or false is needed."},
    {{},
     "gossip:\n  suspicion_max: 500ms\n",
     "gossip.suspicion_max = \"500ms\" (fluxpg.yml:2) is not allowed: at least gossip.suspicion_min is needed, which is 1s."},
    {{},
     "etcd:\n  heartbeat_interval: 300ms\n",
     "etcd.election_timeout = \"1s\" (default) is not allowed: at least 5 times etcd.heartbeat_interval is needed, which is 300ms."},
};

TEST(Config, BadSettingGivesOneSentence) {
  for (const auto& c : kBadCases) EXPECT_EQ(refusal(c.variables, c.yaml), c.sentence);
}

TEST(Config, MissingFileIsRefused) {
  const auto loaded = load_settings("/nonexistent/fluxpg.yml", [](const std::string&) { return std::nullopt; });
  ASSERT_FALSE(loaded);
  EXPECT_EQ(loaded.error(), "The configuration file /nonexistent/fluxpg.yml cannot be read, or is empty.");
}

TEST(Config, SecretIsEnoughWithoutPatroni) {
  const Variables none = {{"POSTGRES_SUPERUSER_PASSWORD", ""}, {"POSTGRES_REPLICATION_PASSWORD", ""}};
  EXPECT_EQ(refusal(none, "patroni:\n  manage: false\ncluster_secret: 0123456789abcdef\n"), "accepted");
  EXPECT_NE(refusal(none, "patroni:\n  manage: false\n"), "accepted");
}

TEST(Config, OldSecretMayBeShort) {
  EXPECT_EQ(refusal({{"CLUSTER_SECRET", "old,0123456789abcdef"}}, ""), "accepted");
  EXPECT_NE(refusal({{"CLUSTER_SECRET", "old,older"}}, ""), "accepted");
}

TEST(WeakSecret, IsShortRepeatedOrPublished) {
  const auto weak = [](const std::string& secret) {
    Settings settings;
    settings.secrets = {secret};
    settings.superuser_password = settings.replication_password = "3f9c0b7e5d";
    return weak_secret(settings);
  };
  for (const char* bad : {"a", "123456789012345", "aaaaaaaaaaaaaaaaaaaaaaaa", "abcdefgabcdefgabcdefg", "aaaaaaaaaaaaaaaaaaaaaaab",
                          "your-replication-password", "My-Secret-Of-2024-xyz", "MAKE-ANOTHER"})
    EXPECT_EQ(weak(bad), "CLUSTER_SECRET") << bad;
  for (const char* good : {"8f14e45fceea167a5a36dedd4bea2543", "correct horse battery staple"}) EXPECT_EQ(weak(good), "") << good;
}

TEST(WeakSecret, NamesItsSetting) {
  Settings settings;
  settings.replication_password = "a";
  settings.secrets = {"8f14e45fceea167a5a36dedd4bea2543"};
  EXPECT_EQ(weak_secret(settings), "POSTGRES_REPLICATION_PASSWORD");
  settings.replication_password = "3f9c0b7e5d";
  settings.superuser_password = "your-super-secret-password";
  EXPECT_EQ(weak_secret(settings), "POSTGRES_SUPERUSER_PASSWORD");
  settings.superuser_password = "3f9c0b7e5d";
  settings.user_password = "your-app-password";
  EXPECT_EQ(weak_secret(settings), "POSTGRES_PASSWORD");
}

TEST(PublicAddress, IsNotPrivate) {
  for (const char* address : {"203.0.113.7", "172.32.0.1", "198.20.0.1", "100.128.0.1"}) EXPECT_TRUE(is_public(address)) << address;
  for (const char* address : {"127.0.0.1", "10.1.2.3", "172.31.255.1", "192.168.1.1", "198.19.0.1", "100.64.0.1", "169.254.1.1"})
    EXPECT_FALSE(is_public(address)) << address;
}

TEST(Config, DefaultsAreInRange) {
  const Settings defaults;
  for (const Row& row : table()) {
    const std::string value = get(defaults, row);
    Settings copy;
    if (value.empty() || (row.kind == Kind::kPort && value == "0")) continue;  // these defaults mean "none", and need not be valid settings
    EXPECT_TRUE(set(copy, row, value)) << row.name << " = " << value << ": " << allowed(row);
    EXPECT_EQ(get(copy, row), value) << row.name;
  }
}

TEST(Config, EffectiveSettingsHideSecrets) {
  const Variables variables = {
      {"POSTGRES_SUPERUSER_PASSWORD", "topsecretone"}, {"CLUSTER_SECRET", "topsecretwo-0123456"}, {"APP_NAME", "orders"}};
  const auto loaded = load(variables);
  ASSERT_TRUE(loaded) << loaded.error();
  const std::string text = effective_text(*loaded);
  EXPECT_EQ(text.find("topsecret"), std::string::npos);
  EXPECT_NE(text.find("app_name: 'orders'  # environment\n"), std::string::npos) << text;
  EXPECT_NE(text.find("  gossip: 7946  # default\n"), std::string::npos);
  EXPECT_NE(text.find("cluster_secret: '***'"), std::string::npos);
  EXPECT_EQ(refusal({{"CLUSTER_SECRET", "topsecretwo-0123456"}}, text),
            "cluster_secret (fluxpg.yml:2) is not allowed: at least 16 printable characters are needed.");
}

TEST(Config, ReferenceHasAllSettings) {
  const std::string text = reference_text();
  for (const Row& row : table()) EXPECT_NE(text.find(std::string(" | ") + row.name + " | "), std::string::npos) << row.name;
  EXPECT_NE(text.find("| GOSSIP_PORT | ports.gossip | 7946 | a port from 1 to 65535 | fluxpgd, for its peers |\n"), std::string::npos)
      << text;
}

TEST(Duration, NeedsUnit) {
  EXPECT_EQ(spelling::duration("500ms"), milliseconds(500));
  EXPECT_EQ(spelling::duration("2h"), std::chrono::hours(2));
  for (const char* bad : {"", "s", "5", "-5s", "90x", "5sm", "99999999999999999999s", "9999999999999h"}) {
    EXPECT_EQ(spelling::duration(bad), std::nullopt) << bad;
  }
}

TEST(Config, ApplicationPortsAreChecked) {
  EXPECT_EQ(load({})->settings.primary_port, 5433);
  EXPECT_EQ(load({{"PRIMARY_PORT", "6000"}, {"REPLICA_PORT", "6001"}})->settings.replica_port, 6001);
  EXPECT_EQ(refusal({{"PRIMARY_PORT", "5432"}}),
            "PRIMARY_PORT = \"5432\" (environment) is not allowed: POSTGRES_PORT has that port already.");
  EXPECT_EQ(refusal({{"REPLICA_PORT", "none"}}), "REPLICA_PORT = \"none\" (environment) is not allowed: a port from 1 to 65535 is needed.");
}

}  // namespace
}  // namespace fluxpg::daemon
