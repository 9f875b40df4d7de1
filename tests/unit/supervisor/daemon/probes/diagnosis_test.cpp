#include <gtest/gtest.h>

#include <iomanip>
#include <sstream>

#include "gossip/net/keys.hpp"
#include "supervisor/daemon/os/log_tail.hpp"
#include "supervisor/daemon/os/process_title.hpp"
#include "supervisor/daemon/os/state_file.hpp"
#include "supervisor/daemon/os/volume/damaged_files.hpp"
#include "supervisor/daemon/probes/diagnosis/data_directory.hpp"
#include "supervisor/daemon/probes/diagnosis/symptom_history.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

std::optional<Cause> cause_in(const std::optional<Symptom>& symptom) { return symptom ? std::optional(symptom->cause) : std::nullopt; }
// `message` begins with its severity, as in the log.
std::optional<Symptom> testified(const std::string& message, const std::string& process = "startup", const std::string& state = "XX000") {
  const std::size_t colon = message.find(":  ");
  std::ostringstream line;
  line << R"({"process":")" << process << R"(","severity":")" << message.substr(0, colon) << R"(","state":")" << state << R"(","message":)"
       << std::quoted(message.substr(colon + 3)) << "}";
  return postgres_symptom(line.str());
}
std::optional<Cause> of_postgres(const std::string& message) { return cause_in(testified(message)); }
std::optional<Cause> of_etcd(const std::string& message, const std::string& error) {
  return cause_in(etcd_symptom(R"({"level":"fatal","msg":")" + message + R"(","error":")" + error + R"("})"));
}

TEST(Symptom, DamagedFilesAreDamage) {
  for (const char* message : {"PANIC:  could not locate a valid checkpoint record at 0/3000060",
                              "PANIC:  replication checkpoint has wrong magic 0 instead of 307747550"})
    EXPECT_EQ(of_postgres(message), Cause::kDamage) << message;
  EXPECT_EQ(cause_in(testified("PANIC:  wrong magic", "single-user")), Cause::kDamage);
  EXPECT_EQ(cause_in(session_symptom("28000", "role \"postgres\" does not exist")), Cause::kDamage);
  EXPECT_EQ(cause_in(session_symptom("XX001", "words of a later version")), Cause::kDamage);
  EXPECT_EQ(of_etcd("failed to read WAL, cannot be repaired", "walpb: crc mismatch"), Cause::kDamage);
  EXPECT_EQ(cause_in(etcd_symptom("panic: freepages: failed to get all reachable pages")), Cause::kDamage);
}

TEST(Symptom, TroubleOfTheMachineIsNoDamage) {
  EXPECT_EQ(of_postgres("PANIC:  could not create file \"pg_wal/xlogtemp.9\": No space left on device"), Cause::kHost);
  EXPECT_EQ(of_postgres("FATAL:  could not open file \"global/1262\": Permission denied"), Cause::kHost);
  EXPECT_EQ(of_etcd("failed to open WAL", "open 0.wal: read-only file system"), Cause::kHost);
  EXPECT_EQ(cause_in(etcd_symptom("fatal error: runtime: out of memory")), Cause::kHost);
}

TEST(Symptom, WrongSettingIsNoDamage) {
  for (const char* message :
       {"FATAL:  configuration file \"/d/postgresql.auto.conf\" contains errors",
        "FATAL:  could not access file \"no_such_library\": No such file or directory",
        "FATAL:  recovery aborted because of insufficient parameter settings", "LOG:  invalid value for parameter \"work_mem\": \"much\""})
    EXPECT_EQ(of_postgres(message), Cause::kSetting) << message;
  EXPECT_EQ(of_postgres("FATAL:  an error of a later version"), Cause::kUnknown);
}

TEST(Symptom, SettingBeyondTheMachineNeedsNoNewCopy) {
  EXPECT_TRUE(blames_machine({Cause::kSetting, "could not map anonymous shared memory: Cannot allocate memory"}));
  EXPECT_FALSE(blames_machine({Cause::kSetting, "syntax error in file \"postgresql.conf\""}));
}

TEST(Symptom, LeftoversAreNoDamage) {
  for (const char* message : {"FATAL:  lock file \"/var/run/postgresql/.s.PGSQL.5432.lock\" is empty",
                              "FATAL:  bogus data in lock file \"postmaster.pid\": \"x\""})
    EXPECT_EQ(of_postgres(message), Cause::kUnknown) << message;
  EXPECT_FALSE(may_pass(of_postgres("FATAL:  could not connect to the primary server: timeout expired").value()));
}

TEST(Symptom, FenceIsNoFault) {
  EXPECT_FALSE(of_postgres("FATAL:  could not connect to the primary server: connection to server at \"p\" (255.255.255.255) failed"));
}

TEST(Symptom, ErrorsOfThePrimaryAreToldApart) {
  const std::string refused = "connection to server at \"p\" failed: FATAL:  password authentication failed for user \"replicator\"";
  EXPECT_EQ(of_postgres("FATAL:  could not connect to the primary server: " + refused), Cause::kPassword);
  EXPECT_EQ(cause_in(testified("error:  " + refused, "pg_basebackup")), Cause::kPassword);
  for (const char* tool : {"pg_basebackup", "pg_rewind"}) {
    const std::string denied = "could not open file a.bak: Permission denied";
    EXPECT_EQ(cause_in(testified("error:  could not get COPY data stream: ERROR:  " + denied, tool)), Cause::kSource);
    EXPECT_EQ(cause_in(testified("error:  connection failed: FATAL:  out of memory", tool)), Cause::kNoPrimary);
    EXPECT_EQ(cause_in(testified("error:  " + denied, tool)), Cause::kHost);
  }
  const std::string stream = "FATAL:  could not receive data from WAL stream: ERROR:  ";
  EXPECT_EQ(of_postgres(stream + "requested WAL segment 000000010000000000000003 has already been removed"), Cause::kNoPrimary);
  EXPECT_EQ(of_postgres(stream + "could not read from WAL segment"), Cause::kNoPrimary);
}

TEST(Symptom, ClientsAndNormalStartsSayNothing) {
  for (const char* message :
       {"FATAL:  the database system is starting up", "FATAL:  password authentication failed for user \"app\"",
        "FATAL:  database \"PANIC:  invalid page in block\" does not exist", "ERROR:  PANIC:  x", "STATEMENT:  PANIC:  x",
        "INFO:  stderr=PANIC:  x", "LOG:  invalid record length at 0/3000060: expected at least 24, got 0"})
    EXPECT_EQ(of_postgres(message), std::nullopt) << message;
  EXPECT_FALSE(postgres_symptom("\tPANIC:  x"));
  EXPECT_FALSE(etcd_symptom(R"({"level":"warn","msg":"slow WAL"})"));
}

TEST(Symptom, OnlyTheServersOwnProcessesAreHeard) {
  for (const std::string message : {"PANIC:  invalid page in block 0", "LOG:  redo starts at 0/1"}) {
    EXPECT_TRUE(testified(message));
    for (const char* process : {"client backend", "autovacuum worker", "checkpointer", "patroni", ""})
      EXPECT_FALSE(testified(message, process)) << process;
    EXPECT_FALSE(postgres_symptom("2026-01-02 03:04:05.678 UTC [91] " + message)) << "a line of the log";
  }
  EXPECT_EQ(cause_in(testified("PANIC:  could not write to file", "checkpointer", "53100")), Cause::kHost);
  EXPECT_FALSE(etcd_symptom(R"({"level":"warn","msg":"rejected connection","server-name":"ready to serve client requests"})"));
  for (const char* state : {"53300", "55P03", "57014", "57P03", ""}) EXPECT_FALSE(session_symptom(state, "could not read block")) << state;
}

TEST(ProcessTitle, ClientCannotPassForTheServer) {
  EXPECT_EQ(background_work("postgres: shop: walreceiver streaming 0/3000148"), "walreceiver streaming 0/3000148");
  EXPECT_EQ(background_work("postgres: checkpointer "), "checkpointer ");
  EXPECT_EQ(background_work("postgres: shop: walreceiver appdb 127.0.0.3(41234) authentication"), "");
  EXPECT_EQ(background_work("postgres: shop: startup recovering 00000001 [local] idle"), "");
  EXPECT_EQ(background_work("grep postgres: shop: walreceiver"), "");
}

TEST(Symptom, PublicationHasNoSecrets) {
  EXPECT_EQ(for_publication("a secret-one-longer b\xff\x1b", {"secret-one", "secret-one-longer", ""}), "a *** b??");
  EXPECT_EQ(for_publication("host=p password='a b' port=1", {}), "host=p password= ***");
  EXPECT_EQ(for_publication("postgres://u:p@ss@host/db", {}), "postgres://***@host/db");
  EXPECT_EQ(for_publication(std::string(395, ' ') + "secret-one" + std::string(99, ' '), {"secret-one"}).find('s'), std::string::npos);
}

TimePoint second(int count) { return TimePoint(seconds(1000 + count)); }
bool unusable(const SymptomHistory& evidence, int at) { return evidence.finding(second(at)).value_or(Finding{}).unusable; }
SymptomHistory failed_at(std::initializer_list<int> times) {
  SymptomHistory evidence(minutes(10));
  for (const int at : times) evidence.note(second(at), {Cause::kDamage, "bad page"});
  return evidence;
}

TEST(SymptomHistory, DamageMustReturnAndLast) {
  EXPECT_FALSE(unusable(failed_at({0}), 20));
  EXPECT_FALSE(unusable(failed_at({0, 1, 2}), 20));
  EXPECT_FALSE(unusable(failed_at({0, 5, 900}), 900));
  EXPECT_TRUE(unusable(failed_at({0, 5, 10}), 20));
  EXPECT_FALSE(unusable(failed_at({0, 5, 10}), 100));
}

TEST(SymptomHistory, SpeedupShortensTheTimeButNotTheCount) {
  SymptomHistory evidence(minutes(10), 5);
  for (const int at : {0, 2, 3}) {
    evidence.note(second(at), {Cause::kDamage, "bad page"});
    EXPECT_EQ(unusable(evidence, at), at == 3);
  }
}

TEST(SymptomHistory, RunningRecoveryIsNoDamage) {
  SymptomHistory evidence = failed_at({0, 5, 10});
  evidence.note(second(11), testified("LOG:  redo in progress, elapsed time: 10.00 s").value_or(Symptom{}));
  EXPECT_FALSE(unusable(evidence, 12));
  evidence.note(second(300), {Cause::kDamage, "bad page"});
  EXPECT_TRUE(unusable(evidence, 300)) << "the recovery ended in the same error";
}

TEST(SymptomHistory, WhatACloneCannotCureComesFirst) {
  for (const Cause cause : {Cause::kHost, Cause::kPassword, Cause::kFormat}) {
    SymptomHistory evidence = failed_at({0, 5, 10});
    evidence.note(second(10), {cause, "another error"});
    EXPECT_FALSE(unusable(evidence, 10));
  }
}

TEST(Symptom, OtherVersionIsNoDamage) {
  EXPECT_EQ(of_etcd("invalid downgrade; server version is lower than that of the WAL", ""), Cause::kFormat);
}

TEST(LogTail, GivesEachNewWholeLineOnce) {
  using Lines = std::vector<std::string>;
  const test::Scratch scratch;
  LogTail tail;
  tail.skip(scratch.write("log", "old\n"));
  EXPECT_EQ(tail.read(scratch.write("log", "old\none\ntw")), Lines{"one"});
  EXPECT_EQ(tail.read(scratch.write("log", "old\none\ntwo\n")), Lines{"two"});
  EXPECT_EQ(tail.read(scratch.write("log", "rotated\n")), Lines{"rotated"});
  EXPECT_EQ(tail.read(scratch.write("log", std::string(1 << 20, 'x') + "\nlast\n")), Lines{"last"});
}

class OwnFiles : public ::testing::Test {
 protected:
  OwnFiles() {
    settings.data_dir = scratch / "";
    settings.etcd_data_dir = scratch / "data";
    std::filesystem::create_directories(scratch / "data/member/wal");
    scratch.write("data/member/wal/0.wal", "votes");
    const NodeId id = net::load_or_create_identity(scratch / "identity.key").value()->id();
    supervisor::NodeState state;
    state.app = settings.app;
    state.life = supervisor::life::Member{{ClusterId{7}, {{MemberId{1}, id, "n1", ""}}}, MemberId{1}};
    state.clones_postgres = true;
    scratch.write("state.json", state_to_json(state));
  }
  test::Scratch scratch;
  Settings settings;
};

TEST_F(OwnFiles, EmptyChangedOrMissingKeyIsDamage) {
  EXPECT_EQ(damage_of_own_files(settings), "");
  for (const std::string& key : {std::string(), std::string(64, 'a') + "\n"}) {
    scratch.write("identity.key", key);
    EXPECT_NE(damage_of_own_files(settings), "");
  }
  std::filesystem::remove(scratch / "identity.key");
  EXPECT_NE(damage_of_own_files(settings), "");
}

TEST_F(OwnFiles, NewerOrForeignStateIsNoDamage) {
  settings.app = "another";
  EXPECT_EQ(damage_of_own_files(settings), "");
  scratch.write("state.json", R"({"format":99})");
  EXPECT_EQ(damage_of_own_files(settings), "");
  scratch.write("state.json", R"({"form)");
  EXPECT_NE(damage_of_own_files(settings), "");
}

TEST_F(OwnFiles, KeyGoesAsideWithTheVotes) {
  const std::string key = scratch.read("identity.key");
  ASSERT_TRUE(set_membership_aside(settings, ".old"));
  EXPECT_EQ(scratch.read("data.old/member/wal/0.wal"), "votes");
  EXPECT_EQ(scratch.read("identity.key.old"), key);
  EXPECT_EQ(damage_of_own_files(settings), "");
  EXPECT_FALSE(std::filesystem::exists(scratch / "identity.key"));
  const auto state = load_state(scratch / "state.json", settings.app).value();
  EXPECT_FALSE(state.member());
  EXPECT_TRUE(state.clones_postgres);
}

TEST_F(OwnFiles, RepairsOfOneDayAreRemembered) {
  const WallPoint now(seconds(1'800'000'000));
  for (const WallPoint at : {now - minutes(2000), now - minutes(1), now}) ASSERT_TRUE(note_repair(settings, Repaired::kDatabase, at));
  EXPECT_EQ(read_repairs(settings, Repaired::kDatabase), (std::vector<WallPoint>{now - minutes(1), now}));
  EXPECT_TRUE(read_repairs(settings, Repaired::kMembership).empty());
}

}  // namespace
}  // namespace fluxpg::daemon
