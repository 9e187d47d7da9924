// A check's new output without a new status reaches readers, and changes nothing else.
#include "cluster/model/services.hpp"
#include "cluster/quota/quota_fixture.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {
namespace {

class CheckOutputs : public QuotaFixture {
 protected:
  void registerFailing(const ServiceRecord& service) {
    must(RegisterService{service});
    must(SetCheckStatuses{"node-2", {{service.checks[0].spec.id, CheckStatus::Critical, "refused"}}});
  }
  static SetCheckStatuses outputOf(const std::string& check, CheckStatus status, const std::string& output) {
    return {.node = "node-2", .outputs = {{check, status, output}}};
  }
};

TEST_F(CheckOutputs, WakeReadersButKeepVersionsAndEmitNoEvent) {
  foundSmall();
  registerFailing(serviceOf("node-2", "a"));
  const ServiceRecord before = *findService(state(), "node-2", "a");
  const EventSeq nextEvent = state().nextEvent;
  must(outputOf("a", CheckStatus::Critical, "500"));
  const ServiceRecord& after = *findService(state(), "node-2", "a");
  EXPECT_EQ(after.checks[0].output, "500");
  EXPECT_EQ(after.checks[0].changedAt, before.checks[0].changedAt);
  EXPECT_EQ(after.changedAt, before.changedAt) << "a conditional removal must not lose against new outputs";
  EXPECT_EQ(state().nextEvent, nextEvent);
  EXPECT_EQ(changedAt(state(), "web"), state().appliedIndex);
  EXPECT_EQ(state().serviceIndex.checkedAt, state().appliedIndex);
}

TEST_F(CheckOutputs, OfANodeWakeTheReadersOfItsServices) {
  foundSmall();
  must(RegisterService{serviceOf("node-2", "a")});
  ServiceRecord node;
  node.node = "node-2";
  node.checks = {ttlCheck("disk")};
  registerFailing(node);
  must(outputOf("disk", CheckStatus::Critical, "full"));
  EXPECT_EQ(findCheck(state(), "node-2", "disk")->output, "full");
  EXPECT_EQ(changedAt(state(), "web"), state().appliedIndex);
}

TEST_F(CheckOutputs, AreSkippedAfterTheStatusHasChangedOrTheCheckIsGone) {
  foundSmall();
  registerFailing(serviceOf("node-2", "a"));
  const LogIndex failedAt = changedAt(state(), "web");
  must(outputOf("a", CheckStatus::Passing, "late"));
  must(outputOf("gone", CheckStatus::Critical, "late"));
  EXPECT_EQ(findCheck(state(), "node-2", "a")->status, CheckStatus::Critical);
  EXPECT_EQ(findCheck(state(), "node-2", "a")->output, "refused");
  EXPECT_EQ(changedAt(state(), "web"), failedAt);
}

TEST_F(CheckOutputs, AreSkippedWhileTheCheckAwaitsItsFirstResult) {
  foundSmall();
  ServiceRecord service = serviceOf("node-2", "a");
  service.checks[0].status = CheckStatus::Critical;
  service.checks[0].output = kNoResultYet;
  must(RegisterService{service});
  must(outputOf("a", CheckStatus::Critical, "late"));
  EXPECT_EQ(findCheck(state(), "node-2", "a")->output, kNoResultYet);
}

TEST_F(CheckOutputs, AreRefusedIfInvalidOrBeforeTheUpgradeIsFinished) {
  foundSmall(kOutputUpdatesLevel - 1);
  registerFailing(serviceOf("node-2", "a"));
  EXPECT_EQ(run(outputOf("a", CheckStatus::Critical, "500")).code, OutcomeCode::UpgradeNeeded);
  must(RaiseLevel{kOutputUpdatesLevel});
  for (const std::string& output : {std::string(kMaxCheckOutput + 1, 'x'), std::string("\xff")})
    EXPECT_EQ(run(outputOf("a", CheckStatus::Critical, output)).code, OutcomeCode::InvalidArgument);
}

}  // namespace
}  // namespace clusterkit
