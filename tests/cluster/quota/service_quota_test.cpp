// What a full quota refuses, and what it must never stand in the way of.
#include "cluster/quota/quota_fixture.hpp"
#include "services/spec/cut_output.hpp"

namespace clusterkit {
namespace {

using testing::EndsWith;
using testing::HasSubstr;

constexpr std::uint32_t kServiceQuotaField = 6;

SetClusterSettings serviceQuotaOf(std::uint64_t bytes) {
  return {{.serviceQuotaBytes = bytes}, {kServiceQuotaField}};
}

// It has twice of what its quota allows.
class FullServiceQuota : public QuotaFixture {
 protected:
  void SetUp() override {
    foundSmall(1, {});
    for (int n = 0; n < 34; ++n)
      ASSERT_TRUE(run(RegisterService{serviceOf("node-2", "s" + std::to_string(n), 60)}).applied());
    must(RegisterService{external(CheckStatus::Passing, ""), {}, externalNode()});
    EXPECT_EQ(run(serviceQuotaOf(kMebibyte)).code, OutcomeCode::UpgradeNeeded);
    must(RaiseLevel{kNewestLevel});
    must(serviceQuotaOf(kMebibyte));
  }
  static ServiceRecord externalNode() {
    ServiceRecord node;
    node.node = "far";
    node.external = true;
    return node;
  }
  static ServiceRecord external(CheckStatus status, const std::string& output) {
    ServiceRecord service = serviceOf("far", "db");
    service.external = true;
    service.checks[0].status = status;
    service.checks[0].output = output;
    return service;
  }
  const ServiceCheck& check(const NodeId& node, const std::string& id) const {
    return *findCheck(state(), node, id);
  }
};

TEST_F(FullServiceQuota, RefusesWhatGrowsAndKeepsWhatIsThere) {
  const Outcome more = run(RegisterService{serviceOf("node-1", "new")});
  EXPECT_EQ(more.code, OutcomeCode::QuotaExceeded);
  EXPECT_EQ(more.message, "all services together may take 1048576 bytes, " +
                              std::to_string(serviceQuota(state()).used) +
                              " are in use; the setting service_quota raises that");
  EXPECT_EQ(run(RegisterService{serviceOf("node-2", "s0", 61)}).code, OutcomeCode::QuotaExceeded);
  ServiceRecord node = externalNode();
  node.node = "farther";
  EXPECT_EQ(run(RegisterService{node}).code, OutcomeCode::QuotaExceeded);
  EXPECT_EQ(state().services.size(), 36U);

  must(RegisterService{serviceOf("node-2", "s0", 60)});
  must(RegisterService{serviceOf("node-2", "s1", 1)});
  must(serviceQuotaOf(3 * kMebibyte));
  must(RegisterService{serviceOf("node-1", "new")});
}

TEST_F(FullServiceQuota, LetsChecksChangeAndCutsWhatTheySay) {
  const std::uint64_t used = serviceQuota(state()).used;
  const std::string said(kMaxCheckOutput, 'o');
  must(SetCheckStatuses{"node-2", {{"s0", CheckStatus::Warning, said}}});
  must(RegisterService{external(CheckStatus::Warning, said)});
  for (const ServiceCheck& one : {check("node-2", "s0"), check("far", "db")}) {
    EXPECT_EQ(one.status, CheckStatus::Warning);
    EXPECT_THAT(one.output, EndsWith("ooo [cut: service_quota is used up]"));
  }
  EXPECT_EQ(serviceQuota(state()).used, used);

  must(serviceQuotaOf(3 * kMebibyte));
  must(SetCheckStatuses{"node-2", {{"s0", CheckStatus::Passing, said}}});
  must(serviceQuotaOf(kMebibyte));
  must(SetCheckStatuses{"node-2", {{"s0", CheckStatus::Critical, said}}});
  EXPECT_EQ(check("node-2", "s0").output, said) << "it needs no more room than before";
}

TEST_F(FullServiceQuota, CutsANewOutputSoThatItsNodeRecognizesIt) {
  const std::uint64_t used = serviceQuota(state()).used;
  std::string output = "x";
  while (output.size() < 1000) output += "€";
  must(SetCheckStatuses{.node = "node-2", .outputs = {{"s0", check("node-2", "s0").status, output}}});
  EXPECT_THAT(check("node-2", "s0").output, EndsWith(kCutMark));
  EXPECT_TRUE(isStoredAs(output, check("node-2", "s0").output));
  EXPECT_FALSE(isStoredAs("y" + output, check("node-2", "s0").output));
  EXPECT_EQ(serviceQuota(state()).used, used);
}

TEST_F(FullServiceQuota, LetsANodeJoinWithItsConfigurationButNoClientAddToThat) {
  NodeSpec spec = newest(9);
  spec.services = {{"orders", "", "", 7000, {"eu"}, {}}};
  must(AddNode{spec, {}});
  ServiceRecord configured = fixedService("node-9", spec.services[0]);
  configured.checks = {ttlCheck("of the file")};
  must(RegisterService{configured});
  configured.checks.push_back(ttlCheck("of a client", true));
  EXPECT_EQ(run(RegisterService{configured}).code, OutcomeCode::QuotaExceeded);
}

TEST_F(FullServiceQuota, LetsAMaintenanceBegin) {
  ServiceRecord node;
  node.node = "node-1";
  for (ServiceRecord record : {node, serviceOf("node-2", "s0", 60)}) {
    record.checks.push_back(ttlCheck(maintenanceCheckId(record.spec.id), true));
    record.checks.back().spec.notes = std::string(400, 'r');
    must(RegisterService{record});
    record.checks.back().spec.body = std::string(1000, 'b');
    EXPECT_EQ(run(RegisterService{record}).code, OutcomeCode::QuotaExceeded) << "the name alone buys no room";
  }
}

TEST_F(FullServiceQuota, GivesANodeItsServicesBackAfterARecovery) {
  const std::uint64_t used = serviceQuota(state()).used;
  restore(ClusterState(state()), 1);
  EXPECT_EQ(serviceQuota(state()).used, used) << "they count while they are parked";
  join(2);
  EXPECT_EQ(state().services.size(), 36U);
  EXPECT_EQ(serviceQuota(state()).used, used);
}

using QuotaLevels = QuotaFixture;

TEST_F(QuotaLevels, BelowLevel2NothingIsRefusedAndTheUpgradeDropsNothing) {
  foundSmall(1, {});
  const CreateSession large{{.consulTtl = std::string(kMebibyte, '0')}};
  for (int n = 0; n < 33; ++n) ASSERT_TRUE(run(large).applied());
  for (std::size_t n = 0; n < 1200; ++n)
    ASSERT_TRUE(run(RegisterService{serviceOf("node-1", "web", 60 + n % 2)}).applied());
  const std::uint64_t events = state().events.weight();
  EXPECT_GT(events, 64 * kMebibyte);
  ASSERT_TRUE(run(RaiseLevel{kNewestLevel}).applied());
  EXPECT_THAT(run(CreateSession{}).message, HasSubstr("all sessions together may take 33554432 bytes"));
  EXPECT_EQ(state().sessions.size(), 33U);
  EXPECT_GT(state().events.weight(), events - kMebibyte / 8) << "only what the newest event needs has gone";
}

TEST_F(QuotaLevels, ARememberedRefusalIsShortFromLevel2On) {
  for (const FeatureLevel level : {1U, 2U}) {
    foundSmall(level, {});
    const CreateSession quoted{{.node = std::string(100'000, 'n')}};
    const Outcome first = run(quoted, Idempotency{"once", {}, {}});
    EXPECT_EQ(first.message.size() > kMaxRememberedMessageBytes, level == 1);
    EXPECT_EQ(run(quoted, Idempotency{"once", {}, {}}), first);
  }
}

}  // namespace
}  // namespace clusterkit
