#include <gtest/gtest.h>

#include <algorithm>

#include "supervisor/daemon/config/render/certificates.hpp"
#include "supervisor/daemon/performers/proxy/own_certificate.hpp"

namespace fluxpg::daemon {

TEST(CertificatePair, IsReadHoweverItsLinesAreJoined) {
  const render::Pair pair = render::mint_postgres({1}, "shop", "db", {}, 1);
  const std::string chain = pair.certificate + render::postgres_ca_certificate({1}, "shop");
  std::string flat = "Bag Attributes\r\n" + pair.key + chain;
  std::ranges::replace(flat, '\n', ' ');
  const auto read = certificate_pair(flat, flat);
  ASSERT_TRUE(read) << read.error();
  EXPECT_EQ(read->pem, pair.key + chain);
  EXPECT_GT(read->expires_at, 2'000'000'000);
}

TEST(CertificatePair, IsRefusedWithoutQuotingIt) {
  const render::Pair pair = render::mint_postgres({1}, "shop", "db", {}, 1);
  const render::Pair other = render::mint_postgres({1}, "shop", "db", {}, 2);
  EXPECT_EQ(certificate_pair(pair.certificate, other.key).error(), "the key does not fit the first certificate");
  EXPECT_EQ(certificate_pair(pair.key, pair.certificate).error(), "the certificate is not in PEM, or incomplete");
  for (std::size_t size = 0; size + 30 < pair.key.size(); ++size) {
    EXPECT_FALSE(certificate_pair(pair.certificate, pair.key.substr(0, size))) << size;
    EXPECT_FALSE(certificate_pair(pair.certificate + other.certificate.substr(0, size + 11), pair.key)) << size;
  }
}

}  // namespace fluxpg::daemon
