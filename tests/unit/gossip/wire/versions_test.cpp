// Nodes of different versions in one cluster must understand each other's frames.
#include <gtest/gtest.h>

#include "gossip/wire/codec.hpp"
#include "gossip/wire/limits.hpp"
#include "tests/unit/gossip/wire/newer_version.hpp"
#include "tests/unit/gossip/wire/samples.hpp"

namespace fluxpg::wire::test {
namespace {

using namespace gossip;

// A frame is [version, kind, [fields...]]. This adds one encoded field at its end.
std::string with_field(const Message& message, const std::string& field) {
  std::string frame = encode(message);
  ++frame.at(3);  // the header of the array of fields, which contains their number
  return frame + field;
}

TEST(Versions, NewFieldsAreIgnoredInEveryStructure) {
  for (const auto& [name, message] : fixed_messages()) {
    const auto result = decode(encode_as_newer(message));
    ASSERT_TRUE(result) << name << ": " << to_text(result.error());
    EXPECT_EQ(*result, message) << name;
  }
  Random random(5);
  for (int i = 0; i < 1000; ++i) {
    const Message message = random_message(random);
    const std::string frame = encode_as_newer(message);
    const auto result = decode(frame);
    if (frame.size() > kMaxFrame) continue;
    ASSERT_TRUE(result) << i << ": " << to_text(result.error());
    ASSERT_EQ(*result, message) << i;
  }
}

TEST(Versions, NewFieldsOfAnnouncementAreForwarded) {
  Ping ping = std::get<Ping>(fixed_messages()[1].second);
  ping.rumors[0].info->unknown = newer_announcement();
  const auto heard = decode(encode_as_newer(ping));
  ASSERT_TRUE(heard);
  EXPECT_EQ(std::get<Ping>(*heard).rumors[0].info->unknown, newer_announcement());
  EXPECT_EQ(encode(*heard), encode(ping));
}

// That node would take a nil for a new field, and refute the announcement as not its own.
TEST(Versions, AnnouncementOfOlderNodeIsForwardedWithoutNewFields) {
  Ping ping = std::get<Ping>(fixed_messages()[1].second);
  const std::size_t size = encode(ping).size();
  ping.rumors[0].info->orders_new_database = true;
  EXPECT_EQ(encode(ping).size(), size + 1);
  EXPECT_EQ(decode(encode(ping)), Message(ping));
}

TEST(Versions, AbsentOptionalFieldsAreNone) {
  std::string frame = encode(Ack{});
  ASSERT_EQ(frame.substr(2, 2), "\x02\x96") << "an Ack of six fields, the last of them optional";
  frame[3] = '\x95';
  frame.pop_back();
  EXPECT_EQ(decode(frame), Message(Ack{}));
  frame[3] = '\x94';
  frame.pop_back();
  const auto result = decode(frame);
  ASSERT_FALSE(result) << "version 2 always had these fields";
  EXPECT_EQ(result.error(), DecodeError::kGrammar);
}

TEST(Versions, NewFieldsCountTowardsLimits) {
  const Message ping = fixed_messages()[0].second;
  EXPECT_TRUE(decode(with_field(ping, "\xc0")));
  const auto refusal = [&](const std::string& field) {
    const auto result = decode(with_field(ping, field));
    return result ? DecodeError{255} : result.error();
  };
  EXPECT_EQ(refusal(std::string("\xdc\x04\x01", 3) + std::string(kMaxList + 1, '\xc0')), DecodeError::kLimits) << "a long list";
  EXPECT_EQ(refusal(std::string(kMaxDepth, '\x91') + '\xc0'), DecodeError::kLimits) << "deep nesting";
  EXPECT_EQ(refusal(std::string("\xc6\x00\x01\x00\x00", 5) + std::string(kMaxFrame, 'x')), DecodeError::kOversized);
  EXPECT_EQ(refusal(std::string("\xc6\xff\x00\x00\x00", 5)), DecodeError::kGrammar) << "announced, but missing";
}

TEST(Versions, AnnouncementWithTooManyNewBytesIsRefused) {
  const auto with = [](std::size_t size) {
    Ping ping = std::get<Ping>(fixed_messages()[1].second);
    ping.rumors[0].info->unknown = {1,
                                    std::string("\xda") + static_cast<char>(size >> 8) + static_cast<char>(size) + std::string(size, 'x')};
    return decode(encode(ping));
  };
  EXPECT_TRUE(with(kMaxUnknown - 3));
  ASSERT_FALSE(with(kMaxUnknown - 2));
  EXPECT_EQ(with(kMaxUnknown - 2).error(), DecodeError::kLimits);
}

}  // namespace
}  // namespace fluxpg::wire::test
