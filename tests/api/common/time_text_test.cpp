// The API reads the timestamps that it writes, and those of other programs.
#include "api/explain/time_text.hpp"

#include <gtest/gtest.h>

namespace clusterkit::http {
namespace {

TEST(TimeText, KeepsNanosecondsAndAppliesTheOffset) {
  const WallTime time(std::chrono::seconds(1'769'860'980));
  for (const char* text : {"2026-01-31T12:03:00Z", "2026-01-31t12:03:00z", "2026-01-31T13:33:00+01:30",
                           "2026-01-31T11:03:00.000-01:00"})
    EXPECT_EQ(parseRfc3339(text), time) << text;
  EXPECT_EQ(parseRfc3339("2026-01-31T12:03:00.000000001Z"), time + Duration(1));
  EXPECT_EQ(parseRfc3339("2026-01-31T12:03:59.999999999Z"), time + Duration(59'999'999'999));
}

TEST(TimeText, RefusesWhatNamesNoMoment) {
  for (const char* text : {"", "yesterday", "2026-01-31", "2026-01-31T12:03:00", "2026-01-31T12:03:00 01:00",
                           "2026-01-31T12:03:00Zx", "2026-02-30T00:00:00Z", "2026-01-31T24:00:00Z",
                           "1969-12-31T00:00:00Z", "9999-01-01T00:00:00Z", "20-01-31T12:03:00Z"})
    EXPECT_EQ(parseRfc3339(text), std::nullopt) << text;
}

}  // namespace
}  // namespace clusterkit::http
