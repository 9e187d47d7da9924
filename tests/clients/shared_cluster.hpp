// The fixture of the stories that share one cluster.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "clients/languages.hpp"
#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {

class Clients : public testing::TestWithParam<Language> {
 protected:
  // Starts three nodes for all tests of a run. A test that stops a node must start it again.
  static void SetUpTestSuite() {
    cluster_ = std::make_unique<TestCluster>();
    cluster_->startThree();
  }
  static void TearDownTestSuite() { cluster_.reset(); }

  void SetUp() override {
    ASSERT_TRUE(eventually([] { return cluster().allActive(3); }));
  }

  static TestCluster& cluster() { return *cluster_; }

  // Returns a client that tries these nodes in order.
  static std::unique_ptr<DriverProcess> clientOf(const std::vector<std::string>& addresses) {
    return connected(GetParam(), addresses);
  }
  static std::unique_ptr<DriverProcess> clientOfAll() { return clientBeginningWith(cluster().node(1)); }
  static std::unique_ptr<DriverProcess> clientBeginningWith(const TestNode& first) {
    std::vector<std::string> addresses = {first.address()};
    for (std::size_t number = 1; number <= cluster().size(); ++number)
      if (cluster().node(number).id() != first.id()) addresses.push_back(cluster().node(number).address());
    return clientOf(addresses);
  }

 private:
  inline static std::unique_ptr<TestCluster> cluster_;
};

inline const std::string kNextChange = R"({"do":"change","wait_ms":50000})";

// Returns "12" for {"version":12}.
inline std::string versionOf(const Poco::JSON::Object::Ptr& response) {
  EXPECT_TRUE(response->has("version")) << text(response);
  return response->optValue<std::string>("version", "none");
}

}  // namespace clusterkit::test
