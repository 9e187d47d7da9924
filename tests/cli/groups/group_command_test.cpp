// `clusterkit group` and `clusterkit lookup --group`.
#include <map>
#include <system_error>

#include "base/json_body.hpp"
#include "cli/common/answers.hpp"
#include "cli/groups/group_command_fixture.hpp"

namespace clusterkit::cli {
namespace {

using testing::ContainsRegex;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;

class GroupCommand : public test::GroupCommandTest {
 protected:
  std::string shownMail() const { return run("group show mail", {}); }
  Arguments tasksOf(const std::string& group) const {
    Arguments names;
    for (const JsonBody& task : JsonBody(run("group show", {group}, Output::Json)).objects("partitions"))
      names.push_back(task.requiredText("partition"));
    return names;
  }
};

TEST_F(GroupCommand, MakesChangesListsAndDeletesAGroup) {
  EXPECT_THAT(run("group set tenants --tasks", {"acme, globex", "grace=30s", "tolerance=20"}),
              EndsWith("settings: grace=30s delay=200ms max_ttl=1m release_timeout=1m tolerance=20\n"));
  EXPECT_EQ(run("group add tenants initech", {}), "group tenants has 3 tasks\n");
  EXPECT_EQ(run("group remove tenants acme", {}), "group tenants has 2 tasks\n");
  EXPECT_EQ(run("group list", {}),
            "GROUP    KIND        STATE   PARTITIONS  WORKERS  WITHOUT WORKER  RESERVED  RELEASING\n"
            "mail     partitions  active  4           0        4               0         0\n"
            "tenants  tasks       active  2           0        2               0         0\n");
  EXPECT_EQ(JsonBody(run("group list ten", {}, Output::Json)).objects("groups").size(), 1U);
  EXPECT_EQ(run("group delete tenants", {}), "group tenants is deleted\n");
}

TEST_F(GroupCommand, ShowsWorkersPartitionsLoadsAndPins) {
  join("ann");
  join("bob");
  const std::string epoch = give("ann", {0, 1});
  give("bob", {1});
  post("/v1/groups/mail/workers/ann", R"({"run":"1","load":{"partition-0":310,"partition-1":0.1}})");
  EXPECT_EQ(run("group pin mail 0 ann", {}), "partition-0 is pinned to ann\n");
  run("group drain mail ann", {});
  for (const std::string& line : Arguments{"ann +drained +2 +310.1 +1 +10s +- +-", "bob +active +0 +- ",
                                           "partition-0 +ann +" + epoch + " +held +310 +ann\n",
                                           "partition-1 +ann +" + epoch + " +releasing to bob +0.1 +-\n",
                                           "partition-2 +- +- +free +- +-\n"})
    EXPECT_THAT(shownMail(), ContainsRegex(line));
  EXPECT_TRUE(JsonBody(run("group show mail", {}, Output::Json)).requiredObject("load").has("workers"));
  run("group undrain mail ann", {});
  run("group unpin mail partition-0", {});
  run("group evict mail bob", {});
  for (const char* line : {"ann +active", "bob +evicted", "held +310 +-\n"})
    EXPECT_THAT(shownMail(), ContainsRegex(line));
}

TEST_F(GroupCommand, CutsALongTableBehindTheUnusualRows) {
  run("group set mail --partitions 70", {});
  join("ann");
  for (int partition = 0; partition < 69; ++partition) give("ann", {partition});
  EXPECT_THAT(shownMail(), ContainsRegex("PINNED TO\npartition-69 +- +- +free"));
  EXPECT_THAT(shownMail(), EndsWith("\nand 6 more; --all shows them\n"));
  EXPECT_THAT(run("group show mail --all", {}), ContainsRegex("partition-68 [^\n]*\npartition-69 [^\n]*\n$"));
}

TEST_F(GroupCommand, DeletesAGroupWithWorkersOnlyByForce) {
  join("ann");
  EXPECT_THAT(refusalOf<RequestRefused>("group delete mail", {}), HasSubstr("has 1 worker"));
  EXPECT_EQ(run("group delete mail --force", {}),
            "group mail will be deleted when the leases of its workers expire\n");
}

TEST_F(GroupCommand, ReadsTasksAsEditorsSaveThem) {
  using namespace std::string_literals;
  for (const std::string& text : {"a,b\nc d"s, "\xEF\xBB\xBF a,b \r\n\r\nc d\r\nc d\r\n"s, "a,b\rc d\r"s,
                                  "\xFF\xFE"
                                  "a\0,\0b\0\r\0\n\0c\0 \0d\0"s}) {
    input_ = text;
    run("group set jobs --tasks old", {});
    run("group set jobs --file -", {});
    EXPECT_THAT(tasksOf("jobs"), ElementsAre("a,b", "c d"));
    EXPECT_EQ(run("group remove jobs", {}), "group jobs has 0 tasks\n");
  }
}

TEST_F(GroupCommand, KeepsAllTasksWhenTheirListIsEmptyOrWrong) {
  run("group add jobs one", {});
  input_ = "\n";
  EXPECT_THAT(refusalOf<UsageError>("group set jobs --file -", {}),
              HasSubstr("standard input names no task"));
  input_ = "two\n\nM\xFCller\n";
  EXPECT_THAT(refusalOf<UsageError>("group add jobs", {}), HasSubstr("standard input:3: a task's name must"));
  EXPECT_THAT(refusalOf<std::system_error>("group add jobs --file /no/file", {}),
              HasSubstr("/no/file: No such"));
  EXPECT_THAT(tasksOf("jobs"), ElementsAre("one"));
}

TEST_F(GroupCommand, SplitsTasksAtCommasAndPrintsWhatANewListChanges) {
  EXPECT_THAT(run("group set jobs --tasks a", {}), HasSubstr("tasks: 0 removed, 1 added, 0 kept\n"));
  run("group add jobs b,c d,e,f", {});
  run("group remove jobs e,f", {});
  EXPECT_THAT(tasksOf("jobs"), ElementsAre("a", "b", "c", "d"));
  EXPECT_THAT(run("group set jobs --tasks a,x,y", {}), HasSubstr("tasks: 3 removed, 2 added, 1 kept\n"));
  EXPECT_EQ(JsonBody(run("group set jobs --tasks a", {}, Output::Json)).number("partition_count"), 1U);
}

TEST_F(GroupCommand, NamesWhatItCouldNotRemove) {
  run("group add jobs one two", {});
  EXPECT_EQ(refusalOf<CommandFailed>("group remove jobs one tow", {}), "group 'jobs' had no task 'tow'");
  EXPECT_THAT(tasksOf("jobs"), ElementsAre("two"));
  EXPECT_THAT(refusalOf<RequestRefused>("group remove jbos two", {}), HasSubstr("there is no group 'jbos'"));
}

TEST_F(GroupCommand, KeepsNamesText) {
  const std::string name =
      "a/\xC2\x9B"
      "2J ü?";
  run("group add jobs 7", {name});
  cluster_.apply(ReportWorker{"jobs", "ann", "1"});
  EXPECT_EQ(run("group pin jobs", {name, "ann"}), "a/\\u009b2J ü? is pinned to ann\n");
  EXPECT_EQ(run("group pin jobs 7 ann", {}), "7 is pinned to ann\n");
  for (const std::string& output : {run("group show jobs", {}), run("group show jobs", {}, Output::Json),
                                    run("lookup --group jobs", {name})})
    EXPECT_THAT(output, HasSubstr("a/\\u009b2J ü?"));
  EXPECT_THAT(tasksOf("jobs"), ElementsAre("7", name));
}

TEST_F(GroupCommand, LooksUpAKeyInAGroup) {
  EXPECT_THAT(run("lookup user:1 --group mail", {}), HasSubstr(R"({"group":"mail",)"));
  EXPECT_THAT(run("lookup -- --group", {}), HasSubstr(R"({"keys":[{"key":"--group",)"));
}

TEST_F(GroupCommand, SaysWhatIsWrong) {
  for (const auto& [words, message] : std::map<std::string, std::string>{
           {"group set mail", "there is nothing to set"},
           {"group set mail --partitions four", "--partitions must be a whole number, it is 'four'"},
           {"group set mail --partitions 4 --tasks a", "only one of"},
           {"group set mail partitions=4", "write --partitions"},
           {"group set mail gace=1s", "with one of grace, delay"},
           {"group set mail grace=1s grace=2s", "'grace' is given twice"},
           {"group set jobs --tasks a,,b", "a task's name must"}})
    EXPECT_THAT(refusalOf<UsageError>(words, {}), HasSubstr(message));
  EXPECT_THAT(refusalOf<UsageError>("group add", {"", "a"}), HasSubstr("a name is empty"));
  EXPECT_THAT(refusalOf<RequestRefused>("group set mail grace=soon", {}), HasSubstr("grace must be a time"));
  EXPECT_THAT(refusalOf<RequestRefused>("group drain mail ann", {}), HasSubstr("has no worker 'ann'"));
  EXPECT_THAT(
      [this] {
        checked({404, {}, get("/v1/unknown").body});
      },
      testing::ThrowsMessage<RequestRefused>(HasSubstr("if the node is older than this CLI, upgrade it")));
}

}  // namespace
}  // namespace clusterkit::cli
