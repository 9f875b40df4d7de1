#include "discovery/own_address.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace fluxpg::discovery {
namespace {

using testing::HasSubstr;

using HostAnswer = std::optional<Expected<std::string, std::string>>;
const HostAnswer kSilent = Expected<std::string, std::string>(unexpected(std::string("HTTP 503 instead of 200")));

HostAnswer says(const std::string& address) { return Expected<std::string, std::string>(address); }

TEST(OwnAddress, AdvertisedAddressWins) {
  const auto own = own_address({"203.0.113.7", "203.0.113.8", says("203.0.113.9")});
  EXPECT_EQ(own->address, "203.0.113.7");
  EXPECT_THAT(own->why, HasSubstr("ADVERTISE_ADDRESS"));
}

TEST(OwnAddress, HostinfoWinsOverOutdatedEnvironment) {
  const auto own = own_address({"", "203.0.113.8", says("203.0.113.9")});
  EXPECT_EQ(own->address, "203.0.113.9");
  EXPECT_EQ(own->why, "Reported by the Flux host; FLUX_NODE_HOST_IP is outdated (203.0.113.8).");
}

TEST(OwnAddress, HostinfoIsEnough) {
  EXPECT_EQ(own_address({"", "", says("203.0.113.9")})->why, "Reported by the Flux host.");
  EXPECT_EQ(own_address({"", "203.0.113.9:16137", says("203.0.113.9")})->why, "Reported by the Flux host and by FLUX_NODE_HOST_IP.");
}

TEST(OwnAddress, EnvironmentIsUsedIfHostinfoFails) {
  const auto own = own_address({"", "203.0.113.8:16137", kSilent});
  EXPECT_EQ(own->address, "203.0.113.8");
  EXPECT_EQ(own->why, "From FLUX_NODE_HOST_IP (hostinfo failed: HTTP 503 instead of 200).");
  EXPECT_EQ(own_address({"", "203.0.113.8", std::nullopt})->why, "From FLUX_NODE_HOST_IP (hostinfo was not asked yet).");
}

TEST(OwnAddress, BadValueNamesSetting) {
  for (const char* value : {"localhost", "203.0.113.7:5432", "0.0.0.0", "239.1.1.1", "::1", "203.0.113"}) {
    const auto own = own_address({value, "203.0.113.8", says("203.0.113.9")});
    ASSERT_FALSE(own) << value;
    EXPECT_THAT(own.error(), HasSubstr("ADVERTISE_ADDRESS is \"" + std::string(value) + "\"; it must be an IPv4 address"));
  }
  EXPECT_THAT(own_address({"", "host7", kSilent}).error(), HasSubstr("FLUX_NODE_HOST_IP is \"host7\""));
}

TEST(OwnAddress, UnknownAddressNamesSetting) {
  EXPECT_EQ(
      own_address({"", "", kSilent}).error(),
      "The own address is unknown: set ADVERTISE_ADDRESS; FLUX_NODE_HOST_IP is not set and hostinfo failed: HTTP 503 instead of 200.");
}

TEST(OwnAddress, BadEnvironmentIsIgnoredIfHostinfoAnswers) {
  EXPECT_EQ(own_address({"", "host7", says("203.0.113.9")})->address, "203.0.113.9");
}

}  // namespace
}  // namespace fluxpg::discovery
