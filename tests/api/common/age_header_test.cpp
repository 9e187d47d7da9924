// Which responses carry the age of the node's state.
#include <gmock/gmock.h>

#include "api/support/api_fixture.hpp"
#include "http/common/client_headers.hpp"

namespace clusterkit::http::test {
namespace {

TEST_F(ApiTest, LookupsMapsAndServiceListsCarryThePresentAgeEvenIfCached) {
  cluster_.upgrade();
  for (const char* target :
       {"/v1/lookup?key=k", "/v1/map", "/cluster", "/partitions", "/v1/partitions/partition-0", "/v1/nodes",
        "/v1/services", "/v1/services/web", "/v1/prometheus-targets"}) {
    cluster_.view.lastSync = cluster_.view.wallTime - std::chrono::seconds(7);
    EXPECT_EQ(get(target).header(kAgeHeader), "7000") << target;
    cluster_.view.lastSync.reset();
    EXPECT_EQ(get(target).header(kAgeHeader), "unknown") << target;
  }
  for (const char* target : {"/v1/lookup", "/v1/kv", "/health"})
    EXPECT_EQ(get(target).header(kAgeHeader), "") << target;
}

}  // namespace
}  // namespace clusterkit::http::test
