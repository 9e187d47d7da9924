// The origin that a registration records for its checks.
#include <gmock/gmock.h>

#include "api/support/api_fixture.hpp"
#include "cluster/model/service_moves.hpp"
#include "cluster/model/services.hpp"
#include "services/spec/check_origin.hpp"

namespace clusterkit::http::test {
namespace {

class CheckOrigins : public ApiTest {
 protected:
  static constexpr const char* kAsRemote = "X-ClusterKit-Remote-Check: true\r\n";

  // Registers an instance with a TCP check on `node`, and returns the stored check.
  CheckSpec registered(const NodeId& node, const std::string& headers = "") {
    const RawResponse response =
        put("/v1/services/web/a?node=" + node, R"({"checks":[{"tcp":"db:1"}]})", headers);
    EXPECT_EQ(response.status, 200) << response.body;
    const ServiceCheck* check = findCheck(*cluster_.state(), node, "service:a");
    return check != nullptr ? check->spec : CheckSpec();
  }
};

TEST_F(CheckOrigins, AreNotReplicatedUntilTheUpgradeIsFinished) {
  EXPECT_EQ(registered("node-1", kAsRemote).origin, "");
  cluster_.upgrade();
  EXPECT_EQ(registered("node-1", kAsRemote).origin, kRemoteOrigin);
  EXPECT_EQ(registered("node-1").origin, "node-1");
}

TEST_F(CheckOrigins, AreLocalOnAllNodesThatShareTheMachine) {
  cluster_.upgrade();
  const CheckSpec local = registered("node-2"), remote = registered("node-2", kAsRemote);
  EXPECT_FALSE(isRemoteOn(*cluster_.state(), "node-2", local));
  EXPECT_TRUE(isRemoteOn(*cluster_.state(), "node-2", remote));
}

}  // namespace
}  // namespace clusterkit::http::test
