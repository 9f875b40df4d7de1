#include <gtest/gtest.h>
#include <yaml-cpp/yaml.h>

#include <random>

#include "base/text.hpp"
#include "supervisor/daemon/config/kept_secrets.hpp"
#include "supervisor/daemon/config/postgres_settings.hpp"
#include "supervisor/daemon/config/render/patroni.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/config/variables.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

Expected<Loaded, std::string> load_typed(Variables variables, const std::string& file = "") {
  for (const std::string name : {"POSTGRES_SUPERUSER_PASSWORD", "POSTGRES_REPLICATION_PASSWORD"}) {
    if (!variables.contains(name + "_FILE")) variables.try_emplace(name, "p");
  }
  return load_settings(file, environment_of(clean_variables(variables)));
}

std::string fault_of(const Variables& variables) {
  const auto loaded = load_typed(variables);
  return loaded ? "" : loaded.error();
}

std::string awkward(unsigned seed) {
  const auto pieces = words_of(R"($$|'|"|\|\n| |#| #|,|:|: |=|%s|{a}|${X}|`|;|--|*|&|!|~|null|0|ä|€|😀|a|/)", "|");
  std::mt19937 random(seed);
  std::string text;
  for (auto left = 1 + random() % 8; left > 0; --left) text += pieces[random() % pieces.size()];
  return text;
}

TEST(Typed, PrimaryOnNeedsAModeOrNodes) {
  for (const std::string value : {"client", "198.18.0", "clients,node-198-18-0-11", "db.example.org"}) {
    EXPECT_EQ(fault_of({{"PRIMARY_ON", value}}), "PRIMARY_ON = \"" + value +
                                                     "\" (environment) is not allowed: clients, off, or nodes such as "
                                                     "node-198-18-0-11 or 198.18.0.11 with commas between them are needed.");
  }
}

TEST(Typed, UsualSpellingsGiveTheCleanValue) {
  const char* const cases[][3] = {{"SYNCHRONOUS", "OFF", "off"},
                                  {"SYNCHRONOUS", "false", "off"},
                                  {"SYNCHRONOUS", "Yes", "quorum"},
                                  {"PRIMARY_ON", "On", "clients"},
                                  {"PRIMARY_ON", "no", "off"},
                                  {"PRIMARY_ON", "'Node-198-18-0-11, 198.18.0.12,'", "node-198-18-0-11,198.18.0.12"},
                                  {"FAILOVER", "Verdict", "verdict"},
                                  {"LOG_LEVEL", "'WARN'  # less", "warning"},
                                  {"ABSENCE_WINDOW", "2 min", "2m"},
                                  {"ABSENCE_WINDOW", "1h 30m", "90m"},
                                  {"ABSENCE_WINDOW", "1.5 Minutes", "90s"},
                                  {"POSTGRES_PORT", " 6000\r", "6000"},
                                  {"APP_NAME", "\"Shop\"", "Shop"},
                                  {"TRUSTED_NETWORKS", "10.0.0.0/8, 198.18.0.4", "10.0.0.0/8,198.18.0.4/32"},
                                  {"FLUX_API_URL", "HTTP://a/B, https://c,", "http://a/B,https://c"},
                                  {"STATUS_SOCKET", "\"/a b\"\r", "/a b"},
                                  {"DATA_DIR", "/a ", "/a "},
                                  {"POSTGRES_SETTINGS", "\"a='1,2'\nb=3\"", "a='1,2'\nb=3"},
                                  {"POSTGRES_PASSWORD", " \"Pw\" \r", " \"Pw\" "},
                                  {"IMPORT_FROM", "'postgresql://a:B@c/d'", "postgresql://a:B@c/d"},
                                  {"RESTORE", "Latest ", "latest"},
                                  {"BACKUP_TYPE", "\"S3\"", "s3"},
                                  {"BACKUP_EVERY", "12 hours", "720min"},
                                  {"BACKUP_FULL_EVERY", "1M", "1M"},
                                  {"BACKUP_STORAGE_VERIFY_TLS", "False", "n"},
                                  {"BACKUP_CIPHER_PASS", "'Key'", "'Key'"},
                                  {"OF_ANOTHER_PROGRAM", " 'A'\r", " 'A'\r"}};
  for (const auto& [name, typed, clean] : cases) {
    EXPECT_EQ(clean_variables({{name, typed}}), (Variables{{name, clean}}));
    EXPECT_EQ(clean_variables({{name, clean}}), (Variables{{name, clean}}));
    EXPECT_EQ(fault_of({{name, typed}}), "");
  }
  EXPECT_EQ(clean_variables({{"\xEF\xBB\xBFRESTORE ", "latest"}, {"APP_NAME", "\"\""}}), (Variables{{"RESTORE", "latest"}}));
}

TEST(Typed, FileTakesTheSameSpellings) {
  const test::Scratch scratch;
  const auto file = scratch.write("f", "\xEF\xBB\xBFPatroni:\r\n  manage: FALSE\r\npostgres:\r\n  trusted_networks: [198.18.0.4]\r\n");
  const Settings settings = load_typed({}, file).value().settings;
  EXPECT_FALSE(settings.patroni_manage);
  EXPECT_EQ(settings.trusted_networks, std::vector<std::string>{"198.18.0.4/32"});
}

TEST(Typed, InvisibleFaultIsNamed) {
  EXPECT_EQ(fault_of({{"APP_NAME", "a\rPOSTGRES_PASSWORD=b"}}),
            "APP_NAME = \"a\" (environment) is not allowed: it has more than one line.");
  const test::Scratch scratch;
  EXPECT_TRUE(load_typed({}, scratch.write("f", "patroni:\n\tmanage: true\n")).error().ends_with("not tabs."));
}

TEST(Typed, AmbiguousNumberIsRefused) {
  for (const char* text : {"1,500s", "15.000 s"}) EXPECT_NE(fault_of({{"ABSENCE_WINDOW", text}}).find("or thousands"), std::string::npos);
  for (const char* text : {"", "-5s", "1..2s", "1 2s", "1 month", "99999999999999999999h"}) EXPECT_FALSE(spelling::duration(text)) << text;
}

TEST(Typed, DoubtfulVariablesGetAWarning) {
  EXPECT_EQ(variable_warnings({{"SYNCHRONUS", "off"}}).at(0), "SYNCHRONUS is not used: did you mean SYNCHRONOUS?");
  for (const char* name : {"failover", "RESTROE", "CLUSTER_SECRETS_FILE", "APP_NAME_FILE", "POSTGRES_HOST_AUTH_METHOD", "POSTGRES_DATABASE",
                           "PATRONI_TTL", "SSL_ENABLED", "BACKUP_DIR", "POSTGRES_PASSWORD", "POSTGRES_DB"}) {
    const std::string warning = variable_warnings({{name, "'hidden'"}}).at(0);
    EXPECT_TRUE(warning.starts_with(name) && warning.find("hidden") == std::string::npos) << warning;
  }
  for (const char* name :
       {"PATH", "HOSTNAME", "PGPORT", "PATRONICTL_CONFIG_FILE", "PATRONI_API_PORT", "NODE2_POSTGRES_PORT", "FLUX_APP_NAME",
        "BACKUP_S3_KEY_TYPE", "BACKUP_AZURE_KEY_TYPE", "BACKUP_S3_BUCKET", "SSL_CERT_FILE", "CLUSTER_SECRET_FILE", "PG_MAJORS"})
    EXPECT_TRUE(variable_warnings({{name, "1"}}).empty()) << name;
}

TEST(SecretFile, StandsForItsVariable) {
  const test::Scratch scratch;
  const std::string file = scratch.write("f", "\xEF\xBB\xBFs$cret\r\n");
  for (const std::string name :
       {"POSTGRES_PASSWORD", "POSTGRES_SUPERUSER_PASSWORD", "POSTGRES_REPLICATION_PASSWORD", "POSTGRES_USER", "POSTGRES_DB",
        "CLUSTER_SECRET", "CLUSTER_READER_KEY", "IMPORT_FROM", "BACKUP_CIPHER_PASS", "BACKUP_S3_KEY", "BACKUP_AZURE_KEY"})
    EXPECT_EQ(clean_variables({{name + "_FILE", file}, {name, ""}}), (Variables{{name, "s$cret"}}));
  const Variables option{{"BACKUP_SFTP_PRIVATE_KEY_FILE", file}};
  EXPECT_EQ(clean_variables(option), option);
}

TEST(SecretFile, FaultIsOneSentenceWithoutTheSecret) {
  const test::Scratch scratch;
  const auto fault = [](const std::string& path) { return fault_of({{"POSTGRES_PASSWORD_FILE", path}}); };
  EXPECT_EQ(fault("/no/file"), "POSTGRES_PASSWORD_FILE names /no/file, which cannot be read: No such file or directory.");
  EXPECT_EQ(fault("hidden"), "POSTGRES_PASSWORD_FILE names a file that cannot be read: No such file or directory.");
  EXPECT_TRUE(fault(scratch / "").ends_with("Is a directory."));
  EXPECT_TRUE(fault(scratch.write("f", "\n")).ends_with("is empty."));
  EXPECT_TRUE(fault(scratch.write("f", "\xFF\xFEp")).ends_with("is not text in UTF-8."));
  EXPECT_TRUE(fault(scratch.write("f", std::string(100'000, 'a'))).ends_with("is too large for one value."));
  EXPECT_EQ(fault_of({{"CLUSTER_SECRET", "a"}, {"CLUSTER_SECRET_FILE", "/b"}}),
            "CLUSTER_SECRET and CLUSTER_SECRET_FILE are both set: remove one of them.");
  EXPECT_TRUE(clean_variables({{"BACKUP_S3_KEY_FILE", "/no/file"}}).at("FLUXPG_BACKUP_PROBLEM").starts_with("BACKUP_S3_KEY_FILE names"));
}

TEST(SettingsFile, MeansWhatItMeansToPostgres) {
  const test::Scratch scratch;
  std::filesystem::create_directory(scratch / "d");
  scratch.write("d/2.conf", "e = 2");
  scratch.write("d/1.conf", "e = 1\ninclude '../more'");
  scratch.write("d/3.txt", "e = 3");
  scratch.write("more", "f = ''");
  const auto file =
      scratch.write("f",
                    "\xEF\xBB\xBF# don't go higher, a=0\r\nwork_mem = 77MB\t# it's, much\r\nA 1\nb = 'it''s # \\'\\101\\t\\\\'\n"
                    "include_if_exists 'none'\ninclude_dir 'd'\nwal_level = Logical");
  EXPECT_EQ(postgres_settings(file).value(),
            (PostgresSettings{{"work_mem", "77MB"}, {"a", "1"}, {"b", "it's # 'A\t\\"}, {"e", "2"}, {"f", ""}, {"wal_level", "logical"}}));
  for (const char* bad :
       {"a = 'b\nc = 'd'", "a = 'b' c", "a # b", "a = '\\n'", "a = '\\", "include 'f'", "include 'none'", "wal_level minimal"})
    EXPECT_FALSE(postgres_settings(scratch.write("f", bad))) << bad;
}

TEST(SettingsVariable, KeepsBackslashesAndHashes) {
  EXPECT_EQ(postgres_settings("a='\\t', #x='1,2', # don't, b=c #d, e=").value(),
            (PostgresSettings{{"a", "\\t"}, {"b", "c #d"}, {"e", ""}}));
}

TEST(AnyText, SurvivesFromItsFileToPatroni) {
  const test::Scratch scratch;
  for (unsigned seed = 0; seed < 200; ++seed) {
    const std::string text = awkward(seed);
    std::string quoted;
    for (const char c : text) quoted.append(c == '\'' || c == '\\' ? 2 : 1, c);
    const Variables typed{
        {"POSTGRES_SUPERUSER_PASSWORD_FILE", scratch.write("p", text + "\n")}, {"POSTGRES_USER", text}, {"DATA_DIR", scratch / ""}};
    const Settings settings = load_typed(typed).value().settings;
    scratch.write("kept-secrets", kept_secrets_text({text, {}}));
    Settings in_use = settings;
    in_use.replication_password = read_kept_secrets(settings).replication_password;
    supervisor::RunPatroni run;
    run.parameters = postgres_settings(scratch.write("s", "a.b = '" + quoted + "' #" + text)).value();
    const YAML::Node file = YAML::Load(render::patroni_yml({in_use, Self{}, run}));
    ASSERT_EQ(settings.user, text);
    for (const char* role : {"superuser", "replication"}) ASSERT_EQ(file["postgresql"]["authentication"][role]["password"].Scalar(), text);
    ASSERT_EQ(file["bootstrap"]["dcs"]["postgresql"]["parameters"]["a.b"].Scalar(), text);
  }
}

TEST(KeptSecretsFile, CountsUnlessDamagedOrOverruled) {
  const test::Scratch scratch;
  const auto secrets = [&](const std::string& content, const std::string& cluster_secret) {
    scratch.write("kept-secrets", content);
    Settings settings = load_typed({{"DATA_DIR", scratch / ""}, {"CLUSTER_SECRET", cluster_secret}}).value().settings;
    continue_with(read_kept_secrets(settings), settings);
    return settings.secrets;
  };
  const std::string text = kept_secrets_text({"old", {"old"}});
  EXPECT_EQ(secrets(text, ""), (std::vector<std::string>{"old", "p"}));
  EXPECT_EQ(secrets(text.substr(1), ""), std::vector<std::string>{"p"});
  EXPECT_EQ(secrets(text, "0123456789abcdef"), std::vector<std::string>{"0123456789abcdef"});
}

}  // namespace
}  // namespace fluxpg::daemon
