// How the responses of nodes change the age of a client's map.
#include "clients/cpp/client/map_age.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

http::ClientAnswer responseOfAge(const char* age) {
  http::ClientAnswer response;
  response.headers.add(http::kAgeHeader, age);
  return response;
}

TEST(MapAge, CountsFromTheStartOfTheRequestAndIgnoresOlderConfirmations) {
  MapAge age(2s);
  EXPECT_TRUE(age.isStale(MonotonicTime(10s)));
  EXPECT_TRUE(age.confirm(MonotonicTime(10s), responseOfAge("300")));
  for (const char* old : {"1500", "unknown", "18446744073709551615"})
    EXPECT_FALSE(age.confirm(MonotonicTime(11s), responseOfAge(old))) << old;
  EXPECT_EQ(age.timeLeft(MonotonicTime(11s)), 700ms);
  EXPECT_EQ(age.grace(3s, MonotonicTime(11s)), 500ms);
  EXPECT_EQ(age.grace(3s, MonotonicTime(12s)), 3s);
}

TEST(MapAge, StaysStaleAfterAResponseWithoutAnAge) {
  MapAge age(2s);
  EXPECT_FALSE(age.confirm(MonotonicTime(10s), {}));
  EXPECT_TRUE(age.isStale(MonotonicTime(10s)));
}

TEST(MapAge, ChangesNothingWithoutALimit) {
  MapAge age(0s);
  EXPECT_TRUE(age.confirm(MonotonicTime(10s), responseOfAge("unknown")));
  EXPECT_FALSE(age.isStale(MonotonicTime(1h)));
  EXPECT_EQ(age.wait(5s) + age.grace(3s, MonotonicTime(1h)), 8s);
}

}  // namespace
}  // namespace clusterkit
