#include "datadir/identity.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

TEST(IdentityText, WhatIsWrittenIsReadBack) {
  const Identity identity{MemberId(0xab), ClusterId(0xc1), 7, "node one"};
  EXPECT_EQ(encodeIdentity(identity),
            "3 00000000000000ab 00000000000000c1 0000000000000007 0000000000000000 node one");
  EXPECT_EQ(decodeIdentity(encodeIdentity(identity)), identity);
}

TEST(IdentityText, WhoLeftItBehindIsKept) {
  const Identity identity{MemberId(0xab), ClusterId(0xc1), 7, "node-1", ClusterId(0xd2)};
  EXPECT_EQ(decodeIdentity(encodeIdentity(identity)), identity);
}

TEST(IdentityText, AnythingElseIsRefused) {
  for (const char* text : {"", "2 ab c1 1 0 node-1", "3 ab c1 1 node-1", "3 0 c1 1 0 node-1", "3 ab c1 1 0 ",
                           "3 ab c1 x 0 n", "3 ab", "x"})
    EXPECT_FALSE(decodeIdentity(text)) << text;
}

// An older copy of a folder that is put back has the counter of then.
TEST(IdentityText, NoStartUsesTheNumberOfAnEarlierOneAgain) {
  const WallTime now{std::chrono::milliseconds(5000)};
  EXPECT_EQ(nextBoot(0, now), 5000u);
  EXPECT_EQ(nextBoot(5000, now), 5001u) << "two starts in one moment";
  EXPECT_EQ(nextBoot(9000, now), 9001u) << "the clock was ahead";
  EXPECT_EQ(nextBoot(7, WallTime(std::chrono::seconds(-1))), 8u);
}

}  // namespace
}  // namespace clusterkit
