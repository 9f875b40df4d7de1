// Which secrets count as public.
#include "supervisor/daemon/config/public_secrets.hpp"

#include <gtest/gtest.h>

namespace fluxpg::daemon {
namespace {

using Names = std::set<std::string>;

TEST(PublicSecrets, PresentSpecificationShowsEachByItsName) {
  EXPECT_EQ(secrets_shown({"APP_NAME=a", "BACKUP_CIPHER_PASS=x", " ALERT_WEBHOOK =https://h/x", "POSTGRES_PASSWORD=", "CLUSTER_SECRET",
                           "POSTGRES_TLS_KEY=/run/key", "MY_CLUSTER_SECRET=x"}),
            (Names{"ALERT_WEBHOOK", "BACKUP_CIPHER_PASS"}));
}

TEST(PublicSecrets, EarlierSpecificationCountsUntilTheValueHasChanged) {
  const std::vector<std::string> shown = {"CLUSTER_SECRET=0123456789abcdef", "DATABASE_URL=postgresql://app:3f9c0b7e5d11@pg/db",
                                          "BACKUP_URL=\"s3://key:50%25@s3.example.com/b\"", "POSTGRES_DB=shop"};
  const auto still_public = [&](const Variables& own) { return own_secrets_shown(secrets_among(own), shown); };
  EXPECT_EQ(still_public({{"CLUSTER_SECRET", "fedcba9876543210,0123456789abcdef"},
                          {"POSTGRES_PASSWORD", "3f9c0b7e5d11"},
                          {"BACKUP_S3_KEY_SECRET", "50%"},
                          {"BACKUP_CIPHER_PASS", "0123456789abcdef"},
                          {"POSTGRES_DB", "shop"}}),
            (Names{"BACKUP_CIPHER_PASS", "BACKUP_S3_KEY_SECRET", "CLUSTER_SECRET", "POSTGRES_PASSWORD"}));
  EXPECT_EQ(still_public({{"CLUSTER_SECRET", "fedcba9876543210"}, {"POSTGRES_PASSWORD", "shop"}}), Names{});
}

}  // namespace
}  // namespace fluxpg::daemon
