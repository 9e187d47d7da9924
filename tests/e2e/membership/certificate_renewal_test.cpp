// Tests renewed certificates of the tls transport.
#include <gmock/gmock.h>

#include "e2e/support/test_cluster.hpp"
#include "support/test_authority.hpp"

namespace clusterkit::test {
namespace {

TEST(CertificateRenewal, AcceptsTheSameNamesInAnotherOrderAndReportsOtherNames) {
  const TestAuthority authority;
  TestCluster cluster({{"plugins.transport", "tls"}, {"transport.authorities", authority.file()}});
  for (const std::string name : {"one", "two"}) {
    const Certificate files = authority.issue(name, {.hosts = "DNS:" + name + ",DNS:api"});
    cluster.addStarted({{"transport.certificate", files.certificate}, {"transport.key", files.key}});
  }
  ASSERT_TRUE(eventually([&] { return cluster.allActive(2); }));
  TestNode &one = cluster.node(1), &two = cluster.node(2);
  const auto checkComplains = [&] {
    return runToEnd({cliPath(), "--address", one.address(), "check"})
               .output.find("node-2 refuses its new transport certificate") != std::string::npos;
  };

  authority.issue("two", {.hosts = "DNS:api,DNS:other"});
  EXPECT_TRUE(eventually(checkComplains));
  const Finished refused = two.checkConfig();
  EXPECT_EQ(refused.exitCode, 2);
  EXPECT_THAT(refused.output, testing::HasSubstr("this node is known as 'two'"));

  for (const std::string name : {"one", "two"}) authority.issue(name, {.hosts = "DNS:api,DNS:" + name});
  EXPECT_TRUE(eventually([&] { return !checkComplains(); }));
  EXPECT_EQ(two.checkConfig().exitCode, 0);
  for (TestNode* node : {&two, &one}) node->stop();
  for (TestNode* node : {&one, &two}) node->start();
  EXPECT_TRUE(eventually([&] { return two.put("key", "value").status == 200; }));
}

}  // namespace
}  // namespace clusterkit::test
