// What a protected cluster shows to other machines on Consul's port.
#include "consul/consul_fixture.hpp"
#include "http/common/client_headers.hpp"

namespace clusterkit::consul {
namespace {

class ConsulProtection : public ConsulTest {
 protected:
  ConsulProtection() : ConsulTest(http::test::FakeCluster::Start::NewCluster) {}
  // With this header, a request over loopback counts as one from another machine.
  RawResponse getAsStranger(const std::string& target) const {
    return request("GET", target, "", std::string(http::kRemoteCheckHeader) + ": true\r\n");
  }
};

TEST_F(ConsulProtection, HidesTheDefinitionsOfExternalChecks) {
  ASSERT_EQ(
      put("catalog/register", R"({"Node":"far","Address":"10.1.1.1","Service":{"Service":"db"},"Check":{)"
                              R"("Name":"up","ServiceID":"db","Definition":{"HTTP":"http://u:sesame@a/"}}})")
          .status,
      200);
  for (const char* target :
       {"health/node/far", "health/checks/db", "health/service/db", "health/state/any"}) {
    EXPECT_THAT(bodyOf(target), HasSubstr("sesame")) << target;
    EXPECT_THAT(getAsStranger(target).body,
                testing::AllOf(HasSubstr(R"("Name":"up")"), Not(HasSubstr("sesame"))))
        << target;
  }
  EXPECT_THAT(getAsStranger("kv/a").body, StartsWith("Permission denied: this cluster is protected"));
}

}  // namespace
}  // namespace clusterkit::consul
