// What the `clusterkit` command says, also when its standard streams are full, closed or gone.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

class CommandOutput : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(eventually([&] { return node_.put("key", "value").status == 200; }));
  }
  // In a shell; $CK is the command.
  Finished shell(const std::string& line) const {
    return runToEnd({"/bin/bash", "-c", line}, 20s,
                    {{"CK", cliPath()}, {"CLUSTERKIT_ADDRESS", node_.address()}});
  }

  TestCluster cluster_;
  TestNode& node_ = cluster_.addStarted();
};

TEST_F(CommandOutput, ThatCannotBeWrittenIsAnError) {
  for (const std::string words : {"kv get key", "status", "--json status", "kv list", "events", "help"}) {
    const Finished full = shell("$CK " + words + " > /dev/full");
    EXPECT_EQ(full.exitCode, 1) << words;
    EXPECT_EQ(full.output, "clusterkit: standard output: No space left on device\n") << words;
  }
  const Finished closed = shell("$CK kv get key >&-");
  EXPECT_EQ(closed.exitCode, 1);
  EXPECT_THAT(closed.output, HasSubstr("standard output: Bad file descriptor"));
}

TEST_F(CommandOutput, SaysWhichVersionItIs) {
  const Finished version = shell("$CK --version");
  EXPECT_EQ(version.exitCode, 0);
  EXPECT_THAT(version.output, testing::MatchesRegex("clusterkit [0-9.]+\n"));
}

TEST_F(CommandOutput, IsNotMissedWhenItsReaderHasLeft) {
  const Finished left = shell("exec 3> >(:); wait $!; $CK partitions >&3");
  EXPECT_EQ(left.exitCode, 128 + SIGPIPE);
  EXPECT_EQ(left.output, "");
}

TEST_F(CommandOutput, AValueThatCannotBeReadReplacesNone) {
  for (const char* input : {"< /", "<&-"})
    EXPECT_EQ(shell(std::string("$CK kv put key ") + input).exitCode, 1) << input;
  EXPECT_EQ(node_.value("key"), "value");
  EXPECT_EQ(shell("printf 'a\\0b' | $CK kv put key").exitCode, 0);
  EXPECT_EQ(node_.value("key"), std::string("a\0b", 3));
}

TEST(CommandWait, FailsWithTheReasonUntilTheNodeCanServe) {
  TestCluster cluster;
  TestNode& founder = cluster.add();
  const TestNode& early = cluster.addStarted();  // its seed does not run yet
  const auto ready = [&] { return runToEnd({cliPath(), "--address", early.address(), "wait", "0s"}); };
  ASSERT_TRUE(eventually([&] { return early.get("/health").status == 200; }));
  const Finished refused = ready();
  EXPECT_EQ(refused.exitCode, 1);
  EXPECT_THAT(refused.output, HasSubstr(" is not ready: this node is not yet part of a cluster"));
  founder.start();
  ASSERT_TRUE(eventually([&] { return ready().exitCode == 0; }));
  EXPECT_THAT(ready().output, HasSubstr(" is ready"));
}

}  // namespace
}  // namespace clusterkit::test
