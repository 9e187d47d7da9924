// Quotas, voters and copies over HTTP: any node shows and changes what the whole cluster has.
#include <gmock/gmock.h>

#include "api/support/api_fixture.hpp"

namespace clusterkit::http::test {
namespace {

using testing::HasSubstr;

constexpr const char* kClusterSettings = "/v1/cluster/settings";

class ClusterSettingsApi : public ApiTest {
 protected:
  ClusterSettingsApi() { cluster_.upgrade(); }
  RawResponse patch(const std::string& body, const std::string& query = "") {
    return request("PATCH", kClusterSettings + query, body);
  }
  void expectRefusal(const std::string& body, const std::string& message) {
    const RawResponse response = patch(body);
    expectError(response, 400, "invalid", "not_applied");
    EXPECT_THAT(response.body, HasSubstr(message)) << body;
  }
};

TEST_F(ClusterSettingsApi, AreShownAndChangedByTheirNamesInTheConfiguration) {
  EXPECT_EQ(get(kClusterSettings).body,
            R"({"replication_factor":2,"max_voters":5,"value_quota":"64MiB","idempotency_retain":10000,)"
            R"("events.retain":200,"service_quota":"128MiB","version":0})");
  const RawResponse changed = patch(R"({"value_quota":"1GiB","events.retain":5000,"replication_factor":3})");
  EXPECT_EQ(changed.status, 200);
  EXPECT_EQ(changed.body,
            R"({"replication_factor":3,"max_voters":5,"value_quota":"1GiB","idempotency_retain":10000,)"
            R"("events.retain":5000,"service_quota":"128MiB","version":)" +
                std::to_string(cluster_.state()->facts->settingsVersion) + "}");
  EXPECT_EQ(get(kClusterSettings).body, changed.body);
}

TEST_F(ClusterSettingsApi, WhatIsWrongIsNamedWithWhatIsAllowed) {
  expectRefusal(R"({"partition_count":128})",
                "partition_count = '128' cannot be set: it was fixed when the cluster was created; allowed: "
                "replication_factor, max_voters");
  expectRefusal(R"({"max_voter":3})", "max_voter = '3' is not a setting, did you mean 'max_voters'?");
  expectRefusal(R"({"max_voters":4})", "max_voters = '4' is even; allowed: an odd number from 1 to 15");
  expectRefusal(R"({"value_quota":"1GB2"})", "value_quota = '1GB2' is not a size; allowed:");
  expectRefusal(R"({"replication_factor":17})",
                "replication_factor = '17' is out of range; allowed: a whole number, 1 to 16");
  expectRefusal("{}", "name a setting");
  EXPECT_EQ(cluster_.state()->facts->settingsVersion, 0U);
}

TEST_F(ClusterSettingsApi, AChangeMayNameTheVersionItIsBasedOn) {
  EXPECT_EQ(patch(R"({"max_voters":3})", "?cas=0").status, 200);
  expectError(patch(R"({"max_voters":7})", "?cas=0"), 409, "version_conflict", "not_applied");
}

}  // namespace
}  // namespace clusterkit::http::test
