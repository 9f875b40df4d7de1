#include "base/text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace fluxpg {
namespace {

TEST(Text, RecognisesUtf8) {
  for (const char* text : {"", "plain", "\xC3\xA9", "\xE2\x82\xAC", "\xF0\x9F\x90\x98", "\xED\x9F\xBF", "\xF4\x8F\xBF\xBF"})
    EXPECT_TRUE(is_utf8(text)) << text;
  for (const char* bytes :
       {"\x80", "\xC3", "\xC0\xAF", "\xE0\x80\xAF", "\xED\xA0\x80", "\xF4\x90\x80\x80", "\xF8\x88\x80\x80\x80", "a\xFF", "\xE2\x82"}) {
    EXPECT_FALSE(is_utf8(bytes));
  }
  EXPECT_FALSE(is_utf8(std::string("a\0b", 3)));
}

TEST(Text, ControlCharactersAreReplaced) {
  EXPECT_EQ(printable("a\033[1m\n\x7f\xc2\x9b\u00e9\u00a0\xc2"), "a?[1m???\u00e9\u00a0\xc2");
  EXPECT_EQ(printable_ascii("a ~\n\x7f\u00e9"), "a ~????");
  EXPECT_TRUE(has_control("a\tb"));
  EXPECT_FALSE(has_control("a \u00e9"));
}

TEST(Text, OnlyAsciiLettersChangeTheirCase) { EXPECT_EQ(lower_case("AZ[@\u00c9"), "az[@\u00c9"); }

TEST(Text, IsCutAndJoined) {
  EXPECT_THAT(cut_at("a=b=c", '='), testing::Pair("a", "b=c"));
  EXPECT_THAT(cut_at("a", '='), testing::Pair("a", ""));
  EXPECT_EQ(joined(words_of(", a,,b c ", ", "), "; "), "a; b; c");
}

}  // namespace
}  // namespace fluxpg
