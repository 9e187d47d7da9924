// `clusterkit kv` changes a value, with --cas only while the value has that version.
#include <gmock/gmock.h>

#include "cli/command_fixture.hpp"

namespace clusterkit::cli {
namespace {

using testing::HasSubstr;

class KvCommand : public test::CommandTest {
 protected:
  std::string value() const { return run("kv get", {"lock"}); }
};

TEST_F(KvCommand, ALockGoesToTheFirstWhoAsks) {
  run("kv put", {"lock", "me", "--cas", "0"});
  EXPECT_THAT(refusalOf<RequestRefused>("kv put", {"lock", "you", "--cas", "0"}),
              HasSubstr("version_conflict"));
  EXPECT_EQ(value(), "me");
  EXPECT_THAT(refusalOf<RequestRefused>("kv delete", {"lock", "--cas", "1"}), HasSubstr("version_conflict"));
  run("kv delete", {"lock", "--cas", get("/v1/kv/lock").header("X-ClusterKit-Version")});
  EXPECT_THAT(refusalOf<RequestRefused>("kv get", {"lock"}), HasSubstr("not_found"));
}

TEST_F(KvCommand, AValueMayLookLikeTheOption) {
  run("kv put", {"--", "lock", "--cas"});
  EXPECT_EQ(value(), "--cas");
}

TEST_F(KvCommand, WithoutAValueStandardInputIsTheValue) {
  run("kv put", {"lock", "--cas", "0"});
  EXPECT_EQ(value(), "from standard input");
}

TEST_F(KvCommand, SaysWhatItTakes) {
  EXPECT_THAT(refusalOf<UsageError>("kv put", {"lock", "me", "now"}),
              testing::StartsWith("usage: clusterkit kv put KEY [VALUE] [--cas VERSION] [--ttl TIME]"));
  EXPECT_THAT(refusalOf<UsageError>("kv delete", {"lock", "now"}),
              testing::StartsWith("usage: clusterkit kv delete KEY [--cas VERSION] [--prefix]"));
}

TEST_F(KvCommand, RefusesAFenceThatIsIncompleteOrNotHeld) {
  run("kv put", {"lock", "me"});
  EXPECT_THAT(refusalOf<RequestRefused>("kv delete", {"lock", "--lock", "job", "--lock-index", "7"}),
              HasSubstr("(fenced)"));
  EXPECT_THAT(refusalOf<UsageError>("kv put", {"lock", "you", "--epoch", "7"}), HasSubstr("needs --group"));
  EXPECT_THAT(refusalOf<UsageError>("kv put", {"lock", "you", "--group", "mail"}),
              HasSubstr("--epoch is missing"));
  EXPECT_EQ(value(), "me");
}

TEST_F(KvCommand, NamesTheMissingKey) {
  EXPECT_EQ(refusalOf<RequestRefused>("kv get", {"absent"}), "there is no key 'absent' (not_found)");
}

TEST_F(KvCommand, ReadsConsulKeysOnlyWithTheFlag) {
  cluster_.upgrade();
  cluster_.apply(ChangeConsulValues{{{ConsulChange::Kind::Set, "pg/leader", std::string("n1")}}});
  EXPECT_EQ(run("kv get", {"pg/leader", "--consul"}), "n1");
  EXPECT_THAT(run("kv list", {"pg/", "--consul"}), HasSubstr("pg/leader"));
  EXPECT_THAT(run("kv list", {}), testing::Not(HasSubstr("pg/leader")));
}

}  // namespace
}  // namespace clusterkit::cli
