#include "supervisor/daemon/config/backup_url.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace fluxpg::daemon {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

Variables of_url(const std::string& url, Variables beside = {}) {
  beside["BACKUP_URL"] = url;
  return clean_variables(beside);
}

TEST(BackupUrl, StandsForTheVariablesOfABucket) {
  const Variables clean = of_url(" 's3://AKIA:se/c+r@e:t%25@s3.eu-central-1.amazonaws.com/my-backups/'\r\n");
  EXPECT_EQ(clean, (Variables{{"BACKUP_TYPE", "s3"},
                              {"BACKUP_S3_KEY", "AKIA"},
                              {"BACKUP_S3_KEY_SECRET", "se/c+r@e:t%"},
                              {"BACKUP_S3_ENDPOINT", "s3.eu-central-1.amazonaws.com"},
                              {"BACKUP_S3_REGION", "eu-central-1"},
                              {"BACKUP_S3_BUCKET", "my-backups"}}));
  EXPECT_EQ(clean_variables(clean), clean);
}

TEST(BackupUrl, TakesAPortAPathAndOptions) {
  Variables clean = of_url("S3://k:s@minio.example.com:9000/b/a//shop?region=auto&uri-style=Path&every=12h&storage-verify-tls=off");
  EXPECT_EQ(clean["BACKUP_S3_ENDPOINT"], "minio.example.com:9000");
  EXPECT_EQ(clean["BACKUP_PATH"], "/a/shop");
  EXPECT_EQ(clean["BACKUP_S3_REGION"], "auto");
  EXPECT_EQ(clean["BACKUP_S3_URI_STYLE"], "path");
  EXPECT_EQ(clean["BACKUP_EVERY"], "720min");
  EXPECT_EQ(clean["BACKUP_STORAGE_VERIFY_TLS"], "n");
}

TEST(BackupUrl, OtherVariablesMayAddToIt) {
  Variables clean = of_url("s3://s3.example.com/b", {{"BACKUP_S3_KEY", "k"}, {"BACKUP_S3_REGION", "far"}, {"BACKUP_TYPE", "s3"}});
  EXPECT_EQ(clean["BACKUP_S3_KEY"], "k");
  EXPECT_EQ(clean["BACKUP_S3_REGION"], "far");
  EXPECT_EQ(clean["BACKUP_S3_BUCKET"], "b");
  EXPECT_EQ(of_url("s3://k:s@s3.example.com/b")["BACKUP_S3_REGION"], "us-east-1");
  EXPECT_EQ(of_url("s3://k:s@s3.dualstack.eu-west-1.amazonaws.com/b")["BACKUP_S3_REGION"], "eu-west-1");
  EXPECT_EQ(of_url("s3://k:s@example.com/b/old", {{"BACKUP_PATH", "/new"}})["BACKUP_PATH"], "/new");
  EXPECT_FALSE(of_url("s3://k:s@example.com/b?every=12h", {{"BACKUP_EVERY", "12 hours"}}).contains("FLUXPG_BACKUP_PROBLEM"));
  EXPECT_THAT(of_url("s3://k:s@example.com/b", {{"BACKUP_S3_BUCKET", "c"}})["FLUXPG_BACKUP_PROBLEM"], HasSubstr("BACKUP_S3_BUCKET differ"));
}

TEST(BackupUrl, FaultIsOneSentenceWithoutTheSecret) {
  for (const char* url :
       {"https://k:hidden@example.com/b", "s3://hidden", "s3://hidden/folder", "s3://k:hidden/b", "s3://k:hidden@bucket/folder",
        "s3://k:hidden@example.com", "s3://hidden@example.com/b", "s3://k:hidden@/b", "s3://k:hidden%zz@example.com/b",
        "s3://k:hidden%0A@example.com/b", "s3://k:hidden%4@example.com/b", "s3://k:hidden%ff@example.com/b",
        "s3://k:hidden@example.com/b?region", "s3://k:hidden@example.com/b?type=gcs", "s3://k:hidden@example.com/b?url=x"}) {
    Variables clean = of_url(url);
    EXPECT_THAT(clean["FLUXPG_BACKUP_PROBLEM"], HasSubstr("BACKUP_URL")) << url;
    EXPECT_THAT(clean["FLUXPG_BACKUP_PROBLEM"], Not(HasSubstr("hidden"))) << url;
    EXPECT_FALSE(clean.contains("BACKUP_TYPE")) << url;
  }
}

TEST(OtherImages, EachVariableOfTheFluxImageGetsAWarning) {
  for (const char* name : {"HOST_PROXY_PORT", "ALLOW_PG_DATA_WIPE", "BOOTSTRAP_PEER_TIMEOUT", "CLUSTER_SEED_IPS", "RETIRED_CLUSTER_IPS"}) {
    EXPECT_THAT(variable_warnings({{name, "1"}}), ::testing::ElementsAre(HasSubstr(std::string(name) + " is not used")));
  }
}

}  // namespace
}  // namespace fluxpg::daemon
