#include <gtest/gtest.h>

#include "base/units.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

TEST(GoDuration, IsReadAsClientsWriteIt) {
  EXPECT_EQ(parseGoDuration("15.0s"), 15s);
  EXPECT_EQ(parseGoDuration("0.001s"), 1ms);
  EXPECT_EQ(parseGoDuration("120000ms"), 2min);
  EXPECT_EQ(parseGoDuration("1m30s"), 90s);
  EXPECT_EQ(parseGoDuration("1h0m0.5s"), 1h + 500ms);
  EXPECT_EQ(parseGoDuration("9.998764991760254s"), 9998764991ns);
  EXPECT_EQ(parseGoDuration("10µs"), 10us);
  EXPECT_EQ(parseGoDuration("1m.5s"), 1min + 500ms);
  EXPECT_EQ(parseGoDuration("5.s"), 5s);
  EXPECT_EQ(parseGoDuration("0.3000000000000000444089209850062616s"), 300ms);
  EXPECT_EQ(parseGoDuration("0"), 0s);
}

TEST(GoDuration, AnythingElseIsNone) {
  for (const char* text : {"", "15", "s", "-5s", "5 s", "1.2.3s", ".s", "5x", "1d", "9999999999999h", "5s!"})
    EXPECT_EQ(parseGoDuration(text), std::nullopt) << text;
}

}  // namespace
}  // namespace clusterkit
