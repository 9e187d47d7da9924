// What nodes with and without the cluster's secret learn of each other by HTTP.
#include "join/peer_client.hpp"

#include <gmock/gmock.h>

#include <mutex>

#include "api/api.hpp"
#include "api/support/fake_backends.hpp"
#include "http/support/test_server.hpp"
#include "support/http.hpp"

namespace clusterkit::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const std::string kSecret(40, 's'), kNewSecret(40, 'n');
const Asker kAsker{"127.0.0.1:8082", MemberId(9), 1, ClusterId(7)};

// The API of node-1, in a cluster with these secrets.
class AskedNode {
 public:
  explicit AskedNode(http::ClusterSecrets secrets) {
    gate_.setSecrets(std::move(secrets));
    api_.guardBy(gate_);
    api_.attach(server_);
    server_.start();
  }

  std::uint16_t port() const { return server_.port(); }
  std::string address() const { return "127.0.0.1:" + std::to_string(port()); }
  std::size_t joins() const { return cluster_.joins().size(); }
  std::vector<std::string> refused() {
    const std::lock_guard lock(mutex_);
    return refused_;
  }
  void fail(facade::Failure failure) { cluster_.fail(std::move(failure)); }

 private:
  std::mutex mutex_;
  std::vector<std::string> refused_;
  http::test::FakeCluster cluster_;
  http::PeerAuthFilter gate_{"key", [this](const http::Request&, const std::string& reason) {
                               const std::lock_guard lock(mutex_);
                               refused_.push_back(reason);
                             }};
  http::test::FakeBackends backends_{cluster_};
  http::Api api_{backends_};
  http::HttpServer server_{http::test::onFreePort(), api_};
};

std::string joinBody() {
  return R"({"node":{"id":"node-9","ip":"127.0.0.1:8089","member":"9","boot":"1",
      "version":"0.8.0+level.7"},"transport_address":"127.0.0.1:9089"})";
}

class Asking : public testing::Test {
 protected:
  // "node-1", or why nobody was seen.
  static std::string look(const http::ClusterSecrets& own, const std::string& address) {
    const auto response =
        PeerClient({}, own).fetchStatus(address, kAsker, std::make_shared<const http::AbortSwitch>());
    const auto* nobody = std::get_if<PeerStatusFailure>(&response);
    return nobody != nullptr ? nobody->reason : std::get<ScannedPeer>(response).node;
  }
  static std::variant<JoinAcceptance, JoinRefusal> join(const http::ClusterSecrets& own,
                                                        const AskedNode& asked) {
    return PeerClient({}, own).askToJoin(asked.address(), joinBody(),
                                         std::make_shared<const http::AbortSwitch>());
  }
};

TEST_F(Asking, WorksWithOneSecretAndWithoutAny) {
  AskedNode open({}), closed({kSecret});
  EXPECT_EQ(look({}, open.address()), "node-1");
  EXPECT_EQ(look({kSecret}, closed.address()), "node-1");
  EXPECT_TRUE(std::holds_alternative<JoinAcceptance>(join({}, open)));
  EXPECT_TRUE(std::holds_alternative<JoinAcceptance>(join({kSecret}, closed)));
  EXPECT_THAT(closed.refused(), IsEmpty());
}

TEST_F(Asking, WorksWhileTheSecretChanges) {
  AskedNode old({kSecret}), between({kNewSecret, kSecret});
  EXPECT_EQ(look({kNewSecret, kSecret}, old.address()), "node-1");
  EXPECT_EQ(look({kSecret}, between.address()), "node-1");
  EXPECT_EQ(look({kNewSecret}, between.address()), "node-1");
}

TEST_F(Asking, WithoutTheSecretLearnsOnlyThatThereIsOne) {
  AskedNode closed({kSecret});
  EXPECT_THAT(look({}, closed.address()), HasSubstr("this cluster has a secret: set cluster.secret_file"));
  EXPECT_TRUE(std::holds_alternative<JoinRefusal>(join({}, closed)));
  EXPECT_THAT(look({kNewSecret}, closed.address()), HasSubstr("it has another secret"));
  EXPECT_TRUE(std::holds_alternative<JoinRefusal>(join({kNewSecret}, closed)));
  EXPECT_EQ(closed.joins(), 0u);
  EXPECT_THAT(closed.refused(), ElementsAre("it has no cluster.secret_file", "it has no cluster.secret_file",
                                            "it has another secret in cluster.secret_file",
                                            "it has another secret in cluster.secret_file"));
  EXPECT_EQ(httpGet(closed.port(), "/v1/status").status, 200) << "people and tools do not prove anything";
}

TEST_F(Asking, WithTheSecretIsNotTakenInByANodeWithoutIt) {
  AskedNode open({});
  EXPECT_THAT(look({kSecret}, open.address()), HasSubstr("set cluster.secret_file there"));
  EXPECT_TRUE(std::holds_alternative<JoinRefusal>(join({kSecret}, open)));
  EXPECT_EQ(open.joins(), 0u) << "it would be a member that believes in no cluster";
}

// A node ends when it is told so.
TEST_F(Asking, BelievesThatItWasRemovedOnlyWithAProof) {
  AskedNode open({}), closed({kSecret});
  for (AskedNode* node : {&open, &closed}) node->fail({facade::FailureKind::Removed, "removed for good"});
  const auto kindOf = [](const std::variant<JoinAcceptance, JoinRefusal>& response) {
    return std::get<JoinRefusal>(response).kind;
  };
  EXPECT_EQ(kindOf(join({kSecret}, closed)), JoinRefusal::Kind::Removed);
  EXPECT_EQ(kindOf(join({kSecret}, open)), JoinRefusal::Kind::NoAnswer);
}

}  // namespace
}  // namespace clusterkit::test
