// What scripts print, in the log.
#include <gmock/gmock.h>

#include "output_log.hpp"
#include "script_under_test.hpp"

namespace clusterkit::script {
namespace {

using testing::ElementsAre;
using testing::SizeIs;

std::uint64_t droppedBytes(const ScriptUnderTest& sink) {
  std::uint64_t n = 0;
  for (const LogLine& line : sink.log())
    if (line.event == "script_output_dropped") n += std::stoull(line.fields.at("bytes"));
  return n;
}

TEST(Output, BothStreamsGoIntoTheLogLineByLineWithTheEvent) {
  const auto sink = ScriptUnderTest::shell("echo one; echo two >&2; printf 'no end'\n");
  EXPECT_EQ(sink->deliver().status, CK_OK);
  std::map<std::string, std::int32_t> levels;
  for (const LogLine& line : sink->log()) {
    EXPECT_EQ(line.event, "script_output");
    EXPECT_EQ(line.fields.at("script"), "hook.sh");
    EXPECT_EQ(line.fields.at("seq"), "7");
    levels[line.fields.at("line")] = line.level;
  }
  const std::map<std::string, std::int32_t> expected{
      {"one", CK_LOG_INFO}, {"two", CK_LOG_WARN}, {"no end", CK_LOG_INFO}};
  EXPECT_EQ(levels, expected);
}

TEST(Output, AFloodIsReadAndThrownAwayWithOneLineThatSaysSo) {
  const auto sink = ScriptUnderTest::shell("head -c 64M /dev/zero\n", {{"max_output", "10KiB"}});
  const Holdings before = Holdings::now();
  TestEvent event;
  event.within = 5min;
  const Answer answer = sink->deliver(event);
  EXPECT_EQ(answer.status, CK_OK);
  EXPECT_THAT(sink->lines(), SizeIs(2)) << "two pieces of 4 KiB; the third would be too much";
  EXPECT_GT(droppedBytes(*sink), std::uint64_t{1} << 25);
  EXPECT_THAT(sink->log(), SizeIs(3));
  EXPECT_TRUE(before.areRestored());
  RecordProperty("ms", static_cast<int>(answer.took.count()));
}

TEST(Output, ManyShortLinesAreLimitedToo) {
  const auto sink = ScriptUnderTest::shell("yes '' | head -n 5000\n", {{"max_output", "1MiB"}});
  EXPECT_EQ(sink->deliver().status, CK_OK);
  EXPECT_THAT(sink->lines(), SizeIs(OutputLog::kMostLines));
  EXPECT_EQ(droppedBytes(*sink), 4000u);
}

TEST(Output, IsDampedOnlyWhenPartitionCallsFail) {
  const auto linesOfTenCalls = [](const std::unique_ptr<ScriptUnderTest>& sink, const char* type) {
    TestEvent event;
    event.type = type;
    for (event.seq = 1; event.seq <= 10; ++event.seq) sink->deliver(event);
    return sink->lines().size();
  };
  const std::string print = "echo \"process $$ cannot copy\" >&2\n";
  EXPECT_EQ(linesOfTenCalls(ScriptUnderTest::shell(print + "exit 1\n"), "partition_copy"), 2u);
  EXPECT_EQ(linesOfTenCalls(ScriptUnderTest::shell(print + "exit 1\n"), "node_join"), 10u);
  EXPECT_EQ(linesOfTenCalls(ScriptUnderTest::shell(print), "partition_copy"), 10u);
  const auto lua = ScriptUnderTest::lua("function on_event() print('no') error('no') end");
  EXPECT_EQ(linesOfTenCalls(lua, "partition_drop"), 2u);
}

TEST(LogDamper, AdmitsNewLinesUpToItsLimitAndAllLinesAfterThePeriod) {
  LogDamper damper;
  EXPECT_TRUE(damper.noteFailure(0));
  EXPECT_FALSE(damper.noteFailure(1));
  for (std::size_t i = 0; i < LogDamper::kMaxLines; ++i) EXPECT_TRUE(damper.admits(std::string(i, 'x'), 1));
  EXPECT_FALSE(damper.admits("another", 1));
  EXPECT_TRUE(damper.admits("x", LogDamper::kPeriod));
  EXPECT_TRUE(damper.noteFailure(LogDamper::kPeriod));
  EXPECT_TRUE(damper.admits("x", LogDamper::kPeriod));
  EXPECT_FALSE(damper.admits("x7", LogDamper::kPeriod));
}

TEST(Output, ALongLineBecomesSeveral) {
  const auto sink = ScriptUnderTest::shell("head -c 5000 /dev/zero | tr '\\0' x; echo; echo next\n");
  EXPECT_EQ(sink->deliver().status, CK_OK);
  EXPECT_THAT(sink->lines(), ElementsAre(std::string(4096, 'x'), std::string(904, 'x'), "next"));
}

TEST(Output, ShowsNoSecretOfTheEnvironmentOrTheArguments) {
  const auto sink = ScriptUnderTest::shell("echo \"$V on $PORT: $*\"; echo $V >&2\n",
                                           {{"env", "V=s3cr3t,PORT=6379"}, {"args", "-a,sesame"}});
  EXPECT_EQ(sink->deliver().status, CK_OK);
  EXPECT_THAT(sink->lines(), testing::UnorderedElementsAre("*** on 6379: -a ***", "***"));
}

TEST(Output, ShowsNoPartOfASecretThatSpansTwoLines) {
  const auto sink = ScriptUnderTest::shell("printf '%4094s%s!\\n' '' $V; echo $V | fold -w 7; false\n",
                                           {{"env", "V=s3cr3t-value"}});
  EXPECT_THAT(sink->deliver().text, testing::EndsWith("exit code 1: ***"));
  EXPECT_THAT(sink->lines(), ElementsAre(std::string(4094, ' ') + "***", "***!", "***", "***"));
}

TEST(Output, ShowsNoSecretOfAnInvalidResponse) {
  const auto sink =
      ScriptUnderTest::shell("read -r; printf '%198s%s\\n%1021s%s\\n7\\n' '' $V '' $V >&3; read -r",
                             {{"mode", "stream"}, {"env", "V=s3cr3t-value"}});
  EXPECT_EQ(sink->deliver().status, CK_OK);
  std::vector<std::string> shown;
  for (const LogLine& line : sink->log())
    if (line.event == "script_answer_ignored") shown.push_back(line.fields.at("line"));
  EXPECT_THAT(shown, ElementsAre(std::string(198, ' ') + "**", std::string(200, ' ')));
}

TEST(Output, EachEventHasItsOwnLimit) {
  const auto sink = ScriptUnderTest::shell("echo 0123456789; echo more\n", {{"max_output", "11"}});
  EXPECT_EQ(sink->deliver().status, CK_OK);
  EXPECT_EQ(sink->deliver().status, CK_OK);
  EXPECT_THAT(sink->lines(), ElementsAre("0123456789", "0123456789"));
  EXPECT_EQ(droppedBytes(*sink), 10u);
}

TEST(Output, OfAFloodAtTheEndOnlyTheSharedLimitIsKept) {
  const auto sink = ScriptUnderTest::shell("(while :; do echo left behind; done) & echo done\n");
  const Answer answer = sink->deliver();
  EXPECT_EQ(answer.status, CK_OK);
  EXPECT_LT(answer.took, 15s);
}

}  // namespace
}  // namespace clusterkit::script
