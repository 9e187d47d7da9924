// Operators make and revoke tokens, and close the cluster to all who have none.
#include "cluster/model/access.hpp"

#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

using testing::HasSubstr;

constexpr auto kDay = 24h;

class AccessStory : public StateFixture {
 protected:
  void SetUp() override { ASSERT_TRUE(run(CreateCluster{clusterFacts(), upgraded(1), 1}).applied()); }

  static CreateToken token(std::string name, std::vector<std::string_view> rules, Duration lifetime = 0s) {
    CreateToken command{std::move(name), std::string(kSecretHashBytes, 'h'), {}, lifetime};
    for (const std::string_view rule : rules) command.rules.push_back(parseRule(rule));
    return command;
  }
  static CreateToken replacement(CreateToken command) {
    command.replace = true;
    return command;
  }
};

TEST_F(AccessStory, ATokenIsKeptUntilItIsRevokedAndItsEndCountsFromItsMaking) {
  const CreateToken command = token("deploy", {"nodes=read", "values:app/=write"}, 90 * kDay);
  by_ = "token root";
  const Outcome made = run(command);
  ASSERT_TRUE(made.applied()) << made.message;
  const AccessToken* deploy = state().tokens.find("deploy");
  ASSERT_NE(deploy, nullptr);
  EXPECT_EQ(deploy->createdBy, "token root");
  EXPECT_EQ(deploy->expiresAt, now_ + 90 * kDay);
  EXPECT_FALSE(deploy->expired(now_ + 90 * kDay - 1s));
  EXPECT_TRUE(deploy->expired(now_ + 90 * kDay));

  const auto copy = readSnapshot(writeSnapshot(state()));
  ASSERT_TRUE(std::holds_alternative<ClusterState>(copy)) << std::get<SnapshotError>(copy).message;
  EXPECT_EQ(std::get<ClusterState>(copy).tokens.find("deploy")->rules, command.rules);

  EXPECT_TRUE(run(RevokeToken{"deploy"}).applied());
  EXPECT_TRUE(state().tokens.empty());
  EXPECT_EQ(run(RevokeToken{"deploy"}).code, OutcomeCode::NotFound);
}

TEST_F(AccessStory, ATokenIsReplacedOnlyOnPurpose) {
  ASSERT_TRUE(run(token("deploy", {"nodes=read"})).applied());
  EXPECT_EQ(run(token("deploy", {"nodes=write"})).code, OutcomeCode::TokenExists);
  EXPECT_EQ(textOf(state().tokens.find("deploy")->rules[0]), "nodes=read");
  ASSERT_TRUE(run(replacement(token("deploy", {"nodes=write"}))).applied());
  EXPECT_EQ(textOf(state().tokens.find("deploy")->rules[0]), "nodes=write");
}

TEST_F(AccessStory, ClosingNeedsATokenThatCanOpenAgain) {
  EXPECT_EQ(run(SetAccess{true}).code, OutcomeCode::NoAdministrator);
  ASSERT_TRUE(run(token("reader", {"admin=read", "nodes=write"})).applied());
  ASSERT_TRUE(run(token("brief", {"admin=write"}, 1s)).applied());
  CreateToken certificate = token("certificate:Alice", {"admin=write"});
  certificate.secretHash.clear();
  ASSERT_TRUE(run(certificate).applied());
  EXPECT_EQ(run(SetAccess{true}).code, OutcomeCode::NoAdministrator) << "the only one has ended by now";
  EXPECT_FALSE(state().accessClosed);
  ASSERT_TRUE(run(token("root", {"admin=write"})).applied());
  ASSERT_TRUE(run(SetAccess{true}).applied());
  EXPECT_TRUE(state().accessClosed);
}

TEST_F(AccessStory, TheLastAdministratorStaysWhileAccessIsClosed) {
  ASSERT_TRUE(run(token("root", {"admin=write"}, kDay)).applied());
  ASSERT_TRUE(run(SetAccess{true}).applied());
  EXPECT_EQ(administeredUntil(state().tokens, now_), now_ - 1s + kDay);
  EXPECT_EQ(run(RevokeToken{"root"}).code, OutcomeCode::NoAdministrator);
  EXPECT_EQ(run(replacement(token("root", {"nodes=write"}))).code, OutcomeCode::NoAdministrator);
  EXPECT_TRUE(run(replacement(token("root", {"admin=write"}, kDay))).applied()) << "with a new secret";
  ASSERT_TRUE(run(token("second", {"admin=write"})).applied());
  EXPECT_EQ(administeredUntil(state().tokens, now_), WallTime::max());
  EXPECT_TRUE(run(RevokeToken{"root"}).applied());
  ASSERT_TRUE(run(SetAccess{false}).applied());
  EXPECT_TRUE(run(RevokeToken{"second"}).applied()) << "open again: nobody needs one";
}

TEST_F(AccessStory, TokensThatNobodyCouldUseAreRefused) {
  const auto refusal = [&](const CreateToken& command) {
    const Outcome outcome = run(command);
    EXPECT_EQ(outcome.code, OutcomeCode::InvalidArgument) << command.token;
    return outcome.message;
  };
  EXPECT_THAT(refusal(token("", {"nodes=read"})), HasSubstr("1 to 64 of a-z"));
  EXPECT_THAT(refusal(token("Deploy", {"nodes=read"})), HasSubstr("not 'Deploy'"));
  EXPECT_THAT(refusal(token(std::string(65, 'a'), {"nodes=read"})), HasSubstr("1 to 64"));
  EXPECT_THAT(refusal(token("deploy", {})), HasSubstr("1 to 100 rules"));
  EXPECT_THAT(refusal(token("deploy", {"nodes=read"}, Duration::max())), HasSubstr("end at that time"));
  EXPECT_THAT(refusal(token("certificate:Alice", {"nodes=read"})), HasSubstr("must have 0 bytes"));
  EXPECT_TRUE(state().tokens.empty());
}

TEST_F(AccessStory, BelowItsFeatureLevelNothingOfThisIsReplicated) {
  StateBuilder old{ClusterState()};
  Command create{{MemberId(1), 1, 1}, now_, std::nullopt, CreateCluster{clusterFacts(), nodeSpec(1)}};
  ASSERT_TRUE(old.apply(LogIndex(1), Term(1), create).applied());
  create.body = token("deploy", {"nodes=read"});
  EXPECT_EQ(old.apply(LogIndex(2), Term(1), create).code, OutcomeCode::UpgradeNeeded);
}

std::string faultIn(std::string_view rule) {
  try {
    return "none: " + textOf(parseRule(rule));
  } catch (const std::invalid_argument& fault) {
    return fault.what();
  }
}

TEST(AccessRules, AreReadAsTheyAreWritten) {
  for (const char* rule : {"nodes=read", "services=write", "events=read", "snapshots=read", "admin=write",
                           "values=read", "values:app/=write", "values:a=b:c=read", "services:web=write"})
    EXPECT_EQ(textOf(parseRule(rule)), rule);
}

TEST(AccessRules, SayInOneLineWhatIsWrong) {
  EXPECT_EQ(faultIn("nodes"),
            "rule 'nodes' must be AREA=read or AREA=write, such as nodes=read or values:app/=write");
  EXPECT_EQ(faultIn("node=read"),
            "rule 'node=read': 'node' is no area, did you mean 'nodes'?; allowed: nodes, values, "
            "services, events, snapshots, admin, groups");
  EXPECT_EQ(faultIn("nodes=all"), "rule 'nodes=all': 'all' is no right; allowed: read, write");
  EXPECT_EQ(faultIn("nodes:a=read"),
            "rule 'nodes:a=read': only values, groups and services have a prefix, such as values:app/=write");
  EXPECT_EQ(faultIn("values:=read"), "rule 'values:=read': the prefix is empty; all values are values=read");
}

TEST(AccessRules, WriteIncludesReadAndAPrefixIncludesWhatIsBehindIt) {
  const auto allowed = [](std::string_view rule, std::string_view needed) {
    return permits({parseRule(rule)}, parseRule(needed));
  };
  EXPECT_TRUE(allowed("nodes=write", "nodes=read"));
  EXPECT_FALSE(allowed("nodes=read", "nodes=write"));
  EXPECT_FALSE(allowed("admin=write", "nodes=read"));
  EXPECT_TRUE(allowed("values=read", "values:app/key=read"));
  EXPECT_TRUE(allowed("values:app/=write", "values:app/key=read"));
  EXPECT_FALSE(allowed("values:app/=write", "values:app=read"));
  EXPECT_FALSE(allowed("values:app/=read", "values=read")) << "a list of all keys";
  EXPECT_TRUE(permits({parseRule("nodes=read"), parseRule("values=read")}, parseRule("values=read")));
}

}  // namespace
}  // namespace clusterkit
