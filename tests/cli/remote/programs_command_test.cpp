// Tests how `clusterkit sink` lists and retires programs.
#include <gmock/gmock.h>

#include "cli/command_fixture.hpp"
#include "cluster/model/copy_waits.hpp"

namespace clusterkit::cli {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

using ProgramsCommand = test::CommandTest;

TEST_F(ProgramsCommand, ListsAProgramWithItsFirstError) {
  put("/v1/programs/store",
      R"({"handled":99999,"failed_partitions":["partition-2"],"errors":["disk full"]})");
  EXPECT_THAT(run("sink list", {}),
              ContainsRegex(R"(\(program store\) +- +running .* partition-2: disk full)"));
}

TEST_F(ProgramsCommand, RetiresAProgramOnlyWhereItIsDown) {
  cluster_.upgrade();
  cluster_.apply(SetRebalancePolicy{});
  const std::string hook = hookNameOfProgram("store");
  cluster_.apply(SetDataHooks{MemberId(1), 1, LogIndex(), {{hook, {7}}}});
  EXPECT_THAT(refusalOf<std::exception>("sink retire", {"store"}), HasSubstr("nothing to retire"));
  cluster_.apply(SetDataHooks{MemberId(2), 2, LogIndex(), {{hook, {}}}});
  EXPECT_EQ(run("sink retire", {"store"}), "store is retired on 1 node\n");
  EXPECT_EQ(cluster_.state()->findNode(MemberId(1))->dataHooks.size(), 1U);
  EXPECT_EQ(cluster_.state()->findNode(MemberId(2))->dataHooks.size(), 0U);
}

}  // namespace
}  // namespace clusterkit::cli
