#include "supervisor/daemon/clients/database_setup.hpp"

#include <gtest/gtest.h>

#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

std::vector<std::string> names(const std::vector<supervisor::SetupStep>& steps) {
  std::vector<std::string> result;
  for (const auto& step : steps) result.push_back(step.name);
  return result;
}

TEST(SetupSteps, DatabaseComesBeforeFiles) {
  const test::Scratch scratch;
  Settings settings;
  settings.setup_dir = scratch / "none";
  EXPECT_TRUE(setup_steps(settings).empty());
  settings.setup_dir = scratch / "";
  for (const char* file : {"20.sql", "10.sh", "30.sql.gz", "notes.txt", ".sql"}) scratch.write(file, "x");
  EXPECT_EQ(names(setup_steps(settings)), (std::vector<std::string>{"10.sh", "20.sql", "30.sql.gz"}));
  settings.user = "app";
  const auto steps = setup_steps(settings);
  EXPECT_EQ(steps.size(), 4U);
  EXPECT_TRUE(steps[0].repeatable);
  EXPECT_FALSE(steps[1].repeatable);
  scratch.write("10.sh", "y");
  EXPECT_NE(setup_steps(settings)[1].content, steps[1].content);
  EXPECT_EQ(setup_steps(settings)[2].content, steps[2].content);
}

TEST(SetupSteps, TakesFilesOfOfficialImage) {
  const test::Scratch scratch;
  Settings settings;
  settings.setup_dir = scratch / "";
  for (const char* file : {"1.sql.xz", "2.sql.zst", ".old.sql", "3.dump", "4.sql.bz2"}) scratch.write(file, "x");
  EXPECT_EQ(names(setup_steps(settings)), (std::vector<std::string>{"1.sql.xz", "2.sql.zst"}));
  EXPECT_EQ(ignored_setup_files(settings), (std::vector<std::string>{"3.dump", "4.sql.bz2"}));
}

TEST(SetupFault, NamesSetting) {
  Settings settings;
  settings.user = "replicator";
  EXPECT_EQ(setup_fault(settings), "POSTGRES_USER=replicator is not allowed, because replication uses this role");
  settings.user = "app";
  EXPECT_EQ(setup_fault(settings), "POSTGRES_PASSWORD is missing; it is the password of app");
  settings.user_password = "pw";
  EXPECT_EQ(setup_fault(settings), "");
  settings.database = "template1";
  EXPECT_EQ(setup_fault(settings), "POSTGRES_DB=template1 is not allowed, because PostgreSQL copies new databases from it");
}

TEST(ErrorIn, FirstErrorOrLastLine) {
  EXPECT_EQ(error_in("NOTICE:  x\npsql:1.sql:3: ERROR:  no table\nLINE 1: secret\n"), "psql:1.sql:3: ERROR:  no table");
  EXPECT_EQ(error_in("1.sh\n1.sh: line 2: foo: command not found\n\n"), "1.sh: line 2: foo: command not found");
  EXPECT_EQ(error_in(""), "");
}

TEST(SetupFailureIn, LastLineIsNotTakenForCause) {
  EXPECT_EQ(setup_failure_in("psql:1.sql:3: ERROR:  no table\n"), "psql:1.sql:3: ERROR:  no table");
  EXPECT_EQ(setup_failure_in("INSERT 0 1\n"), "it ended with an error, and its last output was: INSERT 0 1");
}

}  // namespace
}  // namespace fluxpg::daemon
