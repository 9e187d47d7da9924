#include "events/quorum_health.hpp"

#include <gtest/gtest.h>

#include "cluster/model/state.hpp"
#include "events/sink_rules.hpp"

namespace clusterkit {
namespace {

class QuorumHealthTest : public testing::Test {
 protected:
  static OutgoingEvent notice(const char* type) {
    auto local = std::make_shared<FlatEvent>();
    local->type = type;
    return {nullptr, nullptr, 1, {}, local};
  }
  static OutgoingEvent committed(HealthStatus status) {
    ClusterHealthChange change;
    change.status = status;
    auto event = std::make_shared<ClusterEvent>();
    event->body = change;
    return {event, nullptr, 1, {}};
  }
  std::string_view statusAfter(const OutgoingEvent& delivered) {
    const auto call = health_.after(delivered, {});
    return call ? toString(std::get<ClusterHealthChange>(call->event->body).status) : "no call";
  }

  ClusterState state_;
  QuorumHealth health_{[this]() -> const ClusterState& { return state_; }};
};

TEST_F(QuorumHealthTest, MakesNoCallForASlowStart) {
  EXPECT_EQ(statusAfter(notice(kQuorumLost)), "no call");
  EXPECT_EQ(statusAfter(notice(kQuorumRegained)), "no call");
  EXPECT_EQ(statusAfter(committed(HealthStatus::Healthy)), "no call");
}

TEST_F(QuorumHealthTest, StaysCriticalWhenOlderEventsFollowTheNotice) {
  EXPECT_EQ(statusAfter(notice(kQuorumLost)), "no call");
  EXPECT_EQ(statusAfter(committed(HealthStatus::Healthy)), "critical");
  EXPECT_TRUE(health_.isOutdated(committed(HealthStatus::Degraded)));
  EXPECT_FALSE(health_.isOutdated(committed(HealthStatus::Critical)));
  state_.health.status = HealthStatus::Degraded;
  EXPECT_EQ(statusAfter(notice(kQuorumRegained)), "degraded");
  EXPECT_FALSE(health_.isOutdated(committed(HealthStatus::Degraded)));
}

}  // namespace
}  // namespace clusterkit
