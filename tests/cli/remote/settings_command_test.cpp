// `clusterkit settings` and `clusterkit rebalance settings` ask a node for the cluster's settings, or change
// some of them.
#include <gmock/gmock.h>

#include "cli/command_fixture.hpp"

namespace clusterkit::cli {
namespace {

using testing::HasSubstr;

class SettingsCommand : public test::CommandTest {
 protected:
  std::string run(const Arguments& arguments, Output output = Output::Table) const {
    return CommandTest::run("rebalance settings", arguments, output);
  }
  template <class Error>
  std::string refusalOf(const Arguments& arguments) const {
    return CommandTest::refusalOf<Error>("rebalance settings", arguments);
  }
};

TEST_F(SettingsCommand, ShowsAndChangesThem) {
  cluster_.upgrade();
  cluster_.apply(SetRebalancePolicy{});
  const std::string changed =
      "SETTING             VALUE\n"
      "delay               200ms\n"
      "grace               30s\n"
      "max_moves           2\n"
      "handoff             safe\n"
      "handoff_timeout     5m\n"
      "no_whole_owner      wait\n"
      "follow\n"
      "even_after          0s\n"
      "strict_zones        false\n"
      "mass_failure_grace  0s\n"
      "remove_after        0s\n";
  EXPECT_EQ(run({"grace=30s", "handoff=safe", "max_moves=2"}), changed);
  EXPECT_EQ(run({}), changed);
  EXPECT_THAT(run({}, Output::Json), HasSubstr(R"("grace":"30s","max_moves":2,)"));
}

TEST_F(SettingsCommand, AdvisesAnAdoptionOnlyWhenItEnablesCopyHooks) {
  cluster_.upgrade();
  cluster_.apply(SetRebalancePolicy{});
  CommandTest::run("service register", {"kv", "--port", "6379"});
  terminal_.present = true;
  EXPECT_THAT(run({"follow=kv"}), testing::Not(HasSubstr("adopt")));
  EXPECT_THAT(run({"handoff=safe"}), HasSubstr("clusterkit adopt"));
  EXPECT_THAT(run({"handoff=safe"}), testing::Not(HasSubstr("adopt")));
}

TEST_F(SettingsCommand, AdvisesNoAdoptionAfterAcknowledgedHandoffs) {
  cluster_.upgrade();
  cluster_.apply(SetRebalancePolicy{});
  CommandTest::run("service register", {"kv", "--port", "6379"});
  terminal_.present = true;
  run({"follow=kv", "handoff=acknowledged"});
  EXPECT_THAT(run({"handoff=safe"}), testing::Not(HasSubstr("adopt")));
}

TEST_F(SettingsCommand, ChangesTheQuotasOfARunningCluster) {
  cluster_.upgrade();
  EXPECT_EQ(CommandTest::run("settings", {"value_quota=1GiB", "events.retain=5000", "max_voters=3"}),
            "SETTING             VALUE\n"
            "replication_factor  2\n"
            "max_voters          3\n"
            "value_quota         1GiB\n"
            "idempotency_retain  10000\n"
            "events.retain       5000\n"
            "service_quota       128MiB\n");
}

TEST_F(SettingsCommand, SaysWhatIsWrong) {
  EXPECT_THAT(refusalOf<RequestRefused>({"grace=x"}), HasSubstr("grace = 'x' is not a duration; allowed:"));
  for (const char* word : {"grace", "=30s"})
    EXPECT_THAT(refusalOf<UsageError>({word}), HasSubstr("expected NAME=VALUE")) << word;
  EXPECT_EQ(refusalOf<UsageError>({"grace=1s", "grace=2s"}), "'grace' is given twice");
}

TEST_F(SettingsCommand, NamesTheOtherCommandWhenTheSettingBelongsThere) {
  EXPECT_THAT(CommandTest::refusalOf<RequestRefused>("settings", {"remove_after=1h"}),
              HasSubstr("use clusterkit rebalance settings"));
  EXPECT_THAT(refusalOf<RequestRefused>({"max_voters=3"}), HasSubstr("use clusterkit settings"));
}

}  // namespace
}  // namespace clusterkit::cli
