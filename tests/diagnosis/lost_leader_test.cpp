// Tests that check reports the leader that is known at its end, because silent nodes make it wait.
#include <gtest/gtest.h>

#include <atomic>
#include <stdexcept>

#include "diagnosis/cluster_responses.hpp"

namespace clusterkit::diagnosis {
namespace {

// This is the leader n1, which steps down while the check waits for n2.
class DeposedLeader : public Source {
 public:
  explicit DeposedLeader(const std::atomic<bool>& deposed) : deposed_(deposed) {}
  http::ClientAnswer get(const std::string& target) override {
    if (target == "/nodes?limit=1000")
      return {200, {}, R"({"nodes":[{"id":"n1","status":"active"},{"id":"n2","status":"active"}]})"};
    if (target != "/v1/status") return {404, {}, ""};
    const std::string leader = deposed_ ? "" : R"("leader":{"id":"n1"},)";
    return {200, {}, "{" + leader + R"("term":1,"commit_index":1})"};
  }
  std::string address() const override { return "a:1"; }

 private:
  const std::atomic<bool>& deposed_;
};

TEST(LostLeader, IsNotReportedAsTheLeaderAfterAWaitForSilentNodes) {
  std::atomic<bool> deposed = false;
  DeposedLeader first(deposed);
  const auto connect = [&](const NodeResponse& node) {
    if (node.id == "n1") return std::make_unique<DeposedLeader>(deposed);
    deposed = true;
    throw std::runtime_error("timed out");
  };
  EXPECT_EQ(askCluster(first, connect).leader, "");
}

}  // namespace
}  // namespace clusterkit::diagnosis
