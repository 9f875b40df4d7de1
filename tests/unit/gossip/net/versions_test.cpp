// Nodes with two versions of fluxpg over real sockets.
#include "gossip/wire/codec.hpp"
#include "tests/unit/gossip/net/station.hpp"
#include "tests/unit/gossip/wire/newer_version.hpp"

namespace fluxpg::net {
namespace {

TransportConfig with_real_codec(std::function<std::string(const gossip::Message&)> encode) {
  TransportConfig config = test_config();
  config.codec.encode = std::move(encode);
  config.codec.decode = [](std::string_view frame) -> Expected<gossip::Message, std::string_view> {
    auto message = wire::decode(frame);
    if (message) return std::move(*message);
    return unexpected(std::string_view(message.error() == wire::DecodeError::kKind ? "kind" : "other"));
  };
  return config;
}

TEST(Versions, ReachEachOther) {
  Station today(with_real_codec(wire::encode)), newer(with_real_codec(wire::test::encode_as_newer));
  today.echoes = true;
  newer.send(today.endpoint(), "from a newer node");
  ASSERT_TRUE(drive_until({&today, &newer}, [&] { return newer.heard("echo of from a newer node"); }));
  EXPECT_TRUE(today.counters().malformed.empty());
}

TEST(Versions, UnknownKindKeepsConnection) {
  Station today(with_real_codec(wire::encode));
  Station newer(with_real_codec([](const gossip::Message& message) {
    std::string frame = wire::encode(message);
    if (text_of(message) == "a new kind") frame.at(2) = 0x7f;
    return frame;
  }));
  newer.send(today.endpoint(), "a new kind");
  newer.send(today.endpoint(), "a ping");
  ASSERT_TRUE(drive_until({&today, &newer}, [&] { return today.heard("a ping"); }));
  EXPECT_EQ(today.count("a new kind"), 0U);
  EXPECT_EQ(today.counters().malformed.at("kind"), 1U);
  EXPECT_TRUE(newer.lost.empty());
}

}  // namespace
}  // namespace fluxpg::net
