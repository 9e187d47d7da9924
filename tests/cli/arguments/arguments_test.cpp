// One parser reads the words and flags of every command.
#include "cli/arguments/arguments.hpp"

#include <gmock/gmock.h>

namespace clusterkit::cli {
namespace {

using testing::ElementsAre;
using Typed = std::vector<std::string>;

struct Row {
  const char* syntax;
  Words kind = Words::Any;

  Arguments read(const Typed& typed) const { return {"do", syntax, kind, typed}; }
  std::string problemOf(const Typed& typed) const {
    try {
      read(typed);
      return "accepted";
    } catch (const UsageError& error) {
      return error.what();
    }
  }
};

TEST(Arguments, CountWordsAsTheyAreDeclared) {
  const Row row{"FOLDER [STORE [CONSENSUS]]"};
  EXPECT_EQ(row.problemOf({}), "usage: clusterkit do FOLDER [STORE [CONSENSUS]]");
  EXPECT_EQ(row.problemOf({"a", "b", "c", "d"}), row.problemOf({}));
  EXPECT_EQ(row.read({"data", "memory"}).word(1, "sqlite"), "memory");
  EXPECT_EQ(row.read({"data", "memory"}).word(2, "raft"), "raft");
  EXPECT_EQ(Row{"NAME RULE..."}.problemOf({"a", "b", "c", "d"}), "accepted");
  EXPECT_EQ(Row{""}.problemOf({"a"}), "usage: clusterkit do");
}

TEST(Arguments, TakeFlagsFromAnywhereAmongTheWords) {
  const Arguments given = Row{"NODE [--dry-run] [--tag TAG]... [--ttl TIME]"}.read(
      {"--tag", "--dry-run", "--ttl", "1s", "n1", "--tag", ""});
  EXPECT_THAT(given.words(), ElementsAre("n1"));
  EXPECT_THAT(given.values("--tag"), ElementsAre("--dry-run", ""));
  EXPECT_EQ(given.value("--ttl"), "1s");
  EXPECT_FALSE(given.has("--dry-run"));
}

TEST(Arguments, LeaveOutTheUsageLineWithoutAName) {
  EXPECT_THAT([] { return Arguments("", "[--id ID]", Words::Any, {"--id"}); },
              testing::ThrowsMessage<UsageError>(testing::StrEq("--id has no value")));
}

TEST(Arguments, SayWhatIsWrongWithAFlag) {
  const Row row{"[--id ID] --sure"};
  const std::string line = "usage: clusterkit do [--id ID] --sure";
  EXPECT_EQ(row.problemOf({"--sure", "--id"}), "--id has no value; " + line);
  EXPECT_EQ(row.problemOf({"--sure", "--sure"}), "--sure is given twice; " + line);
  EXPECT_EQ(row.problemOf({"--id", "a"}), line);
  EXPECT_THROW(row.read({"--sure", "--id", "a", "--id", "b"}).value("--id"), UsageError);
}

const Row kPut{"KEY [VALUE] [--cas VERSION] [--ephemeral]", Words::KeyValue};

TEST(Arguments, TakeDataThatBeginsWithDashes) {
  for (const char* value : {"-", "-5", "-o", "-Xmx4g", "---", "-- comment", "-----BEGIN CERTIFICATE-----"})
    EXPECT_THAT(kPut.read({"key", value}).words(), ElementsAre("key", value));
  const Arguments guarded = kPut.read({"--cas", "7", "--", "--cas", "--"});
  EXPECT_THAT(guarded.words(), ElementsAre("--cas", "--"));
  EXPECT_EQ(guarded.value("--cas"), "7");
  EXPECT_THAT(kPut.problemOf({"key", "--verbose"}), testing::StartsWith("'--verbose' is not an option"));
}

TEST(Arguments, RefuseAFlagThatCouldBeTheValue) {
  for (const Typed& typed :
       {Typed{"k", "--ephemeral"}, Typed{"k", "--cas=7"}, Typed{"k", "-cas=7"}, Typed{"k", "--"},
        Typed{"--cas=7", "k"}, Typed{"k", "--ephemeral", "--cas", "7"}})
    EXPECT_THAT(kPut.problemOf(typed), testing::HasSubstr("could be a flag or the value")) << typed[1];
  for (const Typed& typed :
       {Typed{"k"}, Typed{"--", "k"}, Typed{"k", "--cas", "7"}, Typed{"--cas", "7", "k", "--ephemeral"}})
    EXPECT_THAT(kPut.read(typed).words(), ElementsAre("k"));
}

TEST(Arguments, RefuseAFlagWithOneDashThatCouldBeAWord) {
  EXPECT_THAT(Row{"GROUP [TASK...] [--file FILE]"}.problemOf({"jobs", "-file", "x"}),
              testing::StartsWith("'-file' could be a flag or an argument"));
  EXPECT_THAT(Row{"FILE [DIR] [--force]"}.problemOf({"backup", "-force"}),
              testing::StartsWith("'-force' could be"));
  EXPECT_TRUE(Row{"FILE [DIR] [--force]"}.read({"backup", "data", "-force"}).has("--force"));
}

TEST(Arguments, TakeFlagsWithAnEqualsSignOrOneDash) {
  const Row& row = kPut;
  for (const Typed& typed :
       {Typed{"--cas", "7", "k", "-5"}, Typed{"k", "-5", "--cas=7"}, Typed{"-cas=7", "--", "k", "-5"}}) {
    EXPECT_THAT(row.read(typed).words(), ElementsAre("k", "-5"));
    EXPECT_EQ(row.read(typed).value("--cas"), "7");
  }
  for (const char* help : {"--help", "-h"}) EXPECT_THAT(row.read({"--", help}).words(), ElementsAre(help));
  EXPECT_THAT(row.problemOf({"k", "v", "--cass", "7"}),
              testing::StartsWith("'--cass' is not an option: did you mean --cas?"));
}

TEST(Arguments, TakeATimeBehindAFlagOnlyIfThereIsOne) {
  const Row row{"NODE [--wait [TIME]]"};
  EXPECT_EQ(row.read({"--wait", "n1"}).value("--wait"), "");
  EXPECT_EQ(row.read({"--wait", "5m", "n1"}).value("--wait"), "5m");
  EXPECT_EQ(row.read({"10.0.0.1", "--wait"}).word(0), "10.0.0.1");
}

TEST(Arguments, RefuseAMistypedFlagWhereWordsAreNames) {
  const Row row{"NAME", Words::Names};
  EXPECT_EQ(row.problemOf({"--prot"}), "'--prot' is not an option; usage: clusterkit do NAME");
  EXPECT_EQ(row.problemOf({""}), "NAME is missing; usage: clusterkit do NAME");
  EXPECT_EQ(row.problemOf({"a", "b"}), "'b' is one argument too many; usage: clusterkit do NAME");
  EXPECT_THAT(row.read({"", "web"}).words(), ElementsAre("web"));
}

TEST(Arguments, LeaveAnotherProgramsCommandLineAlone) {
  const Row row{"KEY [--ttl TIME] -- COMMAND...", Words::Names};
  const Arguments given = row.read({"job", "--", "run", "--ttl", "--", ""});
  EXPECT_THAT(given.values("--"), ElementsAre("run", "--ttl", "--", ""));
  EXPECT_FALSE(given.has("--ttl"));
  EXPECT_THAT(row.problemOf({"job", "--"}), testing::StartsWith("'-- COMMAND...' is missing"));
  EXPECT_THAT(row.problemOf({"job", "--ttl", "--", "run"}), testing::StartsWith("--ttl has no value"));
}

TEST(Arguments, ShowFewerFlagsInTheHelpThanInTheUsageLine) {
  const Row row{"FOLDER [--sure] {[--force] [--tag TAG]} [STORE]"};
  EXPECT_EQ(helpOf(row.syntax), "FOLDER [--sure] [OPTION...] [STORE]");
  EXPECT_EQ(row.problemOf({}), "usage: clusterkit do FOLDER [--sure] [--force] [--tag TAG] [STORE]");
  EXPECT_TRUE(row.read({"--force", "data"}).has("--force"));
}

}  // namespace
}  // namespace clusterkit::cli
