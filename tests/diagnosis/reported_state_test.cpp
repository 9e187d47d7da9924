// Tests how the states in a node's responses are read, including those of a newer version.
#include "base/reported_state.hpp"

#include <gmock/gmock.h>

#include "base/api_states.hpp"
#include "base/cluster_types.hpp"
#include "diagnosis/cluster_responses.hpp"
#include "diagnosis/report.hpp"

namespace clusterkit::diagnosis {
namespace {

// `names` are the released names of consecutive enumerators, beginning with `first`.
template <typename Enum>
void expectStateNames(Enum first, const std::vector<std::string>& names) {
  for (std::size_t written = 0; written < names.size(); ++written) {
    const auto state = stateIn<Enum>(JsonBody(R"({"state":")" + names[written] + "\"}"), "state");
    EXPECT_EQ(state.text(), names[written]);
    for (std::size_t i = 0; i < names.size(); ++i)
      EXPECT_EQ(state == static_cast<Enum>(static_cast<std::size_t>(first) + i), i == written)
          << names[written] << " compared with " << names[i];
  }
}

TEST(ReportedStates, EachReleasedNameEqualsOnlyItsEnumerator) {
  expectStateNames(SinkState::Running,
                   {"running", "paused", "stuck", "standby", "starting", "restarting", "failed", "stopped"});
  expectStateNames(PluginState::Running,
                   {"running", "paused", "failed", "preparing", "prepared", "switching"});
  expectStateNames(RebalanceStatus::Idle, {"idle", "running", "paused"});
  expectStateNames(GroupStatus::Active, {"active", "waiting", "paused", "deleting", "deleted"});
  expectStateNames(ExpiryKind::Certificate, {"certificate", "authority", "admin_token"});
  expectStateNames(WatchMarker::Reset, {"reset", "present", "synced"});
  expectStateNames(NodeStatus::Joining, {"joining", "active", "suspect", "down", "draining", "left"});
  expectStateNames(ApplicationStatus::None, {"", "passing", "maintenance", "failed"});
  expectStateNames(Role::Follower, {"follower", "candidate", "leader", "learner", "removed"});
  expectStateNames(WaitCause::Disk,
                   {"disk", "full_disk", "link", "leader", "engine", "catch_up", "node_loop", "consensus"});
}

TEST(ReportedStates, AnUnknownStateDiffersFromAnAbsentOne) {
  const JsonBody body(R"({"newer":"warming","null":null,"number":1})");
  const auto newer = stateIn<ApplicationStatus>(body, "newer");
  EXPECT_FALSE(newer.empty());
  EXPECT_FALSE(newer == ApplicationStatus::None);
  EXPECT_TRUE(stateIn<NodeStatus>(body, "absent").empty());
  EXPECT_TRUE(stateIn<NodeStatus>(body, "null").empty());
  EXPECT_THROW(stateIn<NodeStatus>(body, "number"), JsonError);
}

class NewerNodeSource : public Source {
 public:
  http::ClientAnswer get(const std::string& target) override {
    static const std::map<std::string, std::string> bodies = {
        {"/v1/status", R"({"leader":{"id":"n1"},"voters":["n1"],"term":1,"commit_index":1})"},
        {"/nodes?limit=1000", R"({"nodes":[{"id":"n1","status":"hibernating"}]})"},
        {"/partitions", R"({"partitions":[{"id":"p0","state":"splitting","primary_node":"n1"}]})"},
        {"/v1/sinks", R"({"sinks":[{"name":"audit","state":"warming","lag":0}]})"},
        {"/v1/rebalance", R"({"state":"throttled"})"}};
    const auto found = bodies.find(target);
    if (found == bodies.end()) return {404, {}, ""};
    return {200, {}, found->second};
  }
  std::string address() const override { return "n1:8080"; }
};

TEST(ReportedStates, CheckShowsTheStatesOfANewerNodeWithoutFailing) {
  NewerNodeSource source;
  const ClusterResponse cluster =
      askCluster(source, [](const NodeResponse&) { return std::make_unique<NewerNodeSource>(); });
  const std::vector<Subject> subjects = diagnose(cluster);
  JsonText json;
  writeSubjects(json.beginObject(), subjects);
  writeNodeResponses(json, cluster);
  const std::string report = json.endObject().take();
  EXPECT_THAT(report, testing::HasSubstr(R"("status":"hibernating")"));
  EXPECT_THAT(report, testing::HasSubstr(R"("state":"warming")"));
  EXPECT_THAT(report, testing::HasSubstr("a rebalance is throttled"));
  EXPECT_TRUE(isHealthy(subjects)) << report;
}

}  // namespace
}  // namespace clusterkit::diagnosis
