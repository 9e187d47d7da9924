#include "clients/cpp/client/event_page.hpp"

#include <gtest/gtest.h>

#include "base/json_body.hpp"
#include "http/common/errors.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

TEST(EventPage, GivesEachEventAsItWasWritten) {
  const std::string first =
      R"({"seq":7,"type":"value_change","id":"00","index":30,"epoch":5,"timestamp":"1970-01-02T00:00:01.000000002Z","key":"}\"]{","size":1})";
  const std::string second =
      R"({"seq":9,"type":"node_join","id":"01","index":31,"epoch":6,"timestamp":"1970-01-01T00:00:00.000000000Z","node":{"services":{}},"list":[{}]})";
  const EventPage page = parsePage(
      {200, {}, R"({"events":[)" + first + "," + second + R"(],"last_seq":12,"oldest_seq":1})"}, EventSeq(6));
  EXPECT_EQ(page.last, EventSeq(12));
  ASSERT_EQ(page.events.size(), 2u);
  EXPECT_EQ(page.events[0].json, first);
  EXPECT_EQ(page.events[0].time, WallTime(24h + 1s + 2ns));
  EXPECT_EQ(page.events[1].json, second);
  EXPECT_EQ(page.events[1].type, "node_join");
  EXPECT_EQ(page.events[1].index, LogIndex(31));
}

TEST(EventPage, TakesAKeyThatLooksLikeEventsAsAKey) {
  const std::string event =
      R"({"seq":7,"type":"value_change","index":30,"epoch":5,"timestamp":"1970-01-02T00:00:01.000000002Z",)"
      R"("key":"\\\"},{\"seq\":8}],\"last_seq\":99}\\"})";
  const EventPage page = parsePage({200, {}, R"({"events":[)" + event + R"(],"last_seq":7})"}, EventSeq(6));
  EXPECT_EQ(page.last, EventSeq(7));
  ASSERT_EQ(page.events.size(), 1u);
  EXPECT_EQ(page.events[0].json, event);
}

TEST(EventPage, ReportsLostEventsAsOneGap) {
  http::ClientAnswer response{410, {}, "{}"};
  response.headers.add("X-ClusterKit-Oldest-Seq", "101");
  const EventPage page = parsePage(response, EventSeq(6));
  EXPECT_EQ(page.last, EventSeq(100));
  ASSERT_EQ(page.events.size(), 1u);
  EXPECT_EQ(page.events[0].json, R"({"seq":100,"type":"gap","from_seq":7,"to_seq":100})");
}

TEST(EventPage, RefusesWhatIsNone) {
  EXPECT_THROW(parsePage({200, {}, "<html>"}, {}), JsonError);
  EXPECT_THROW(parsePage({200, {}, "{}"}, {}), JsonError);
  EXPECT_THROW(parsePage({410, {}, "{}"}, EventSeq(6)), JsonError);
}

}  // namespace
}  // namespace clusterkit
