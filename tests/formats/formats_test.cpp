// What released versions have written: each folder beside this file is named after one of them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>

#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/event_codec.hpp"
#include "cluster/codec/snapshot.hpp"
#include "formats/every_field.hpp"
#include "formats/record_list.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::formats {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> releasedVersions() {
  std::vector<std::string> versions;
  for (const auto& entry : fs::directory_iterator(CLUSTERKIT_FORMATS_DIR))
    if (entry.is_directory()) versions.push_back(entry.path().filename().string());
  std::sort(versions.begin(), versions.end());
  return versions;
}

class Formats : public testing::TestWithParam<std::string> {
 protected:
  static std::string read(const std::string& file) { return test::readFile(directory() / file); }

  // The names of its histories: of "commands-random-1" it is "random-1".
  static std::vector<std::string> histories() {
    const std::string prefix = "commands-";
    std::vector<std::string> names;
    for (const auto& entry : fs::directory_iterator(directory())) {
      const std::string file = entry.path().filename().string();
      if (file.starts_with(prefix)) names.push_back(file.substr(prefix.size()));
    }
    EXPECT_THAT(names, testing::Not(testing::IsEmpty()));
    return names;
  }

  static fs::path directory() { return fs::path(CLUSTERKIT_FORMATS_DIR) / GetParam(); }
};

// Says where the bytes part, and does not show all of them.
testing::AssertionResult areSame(std::string_view now, std::string_view then) {
  const auto [here, there] = std::mismatch(now.begin(), now.end(), then.begin(), then.end());
  if (here == now.end() && there == then.end()) return testing::AssertionSuccess();
  return testing::AssertionFailure() << "they differ from byte " << there - then.begin() << " of "
                                     << then.size() << " on";
}

ClusterState stateIn(std::string_view snapshot) {
  auto result = readSnapshot(snapshot);
  if (const auto* error = std::get_if<SnapshotError>(&result)) throw std::runtime_error(error->message);
  return std::get<ClusterState>(std::move(result));
}

// Applies the commands to an empty state and compares each outcome and hash with what that version had.
ClusterState replayed(const std::vector<HistoryEntry>& history) {
  StateBuilder builder{ClusterState()};
  for (const HistoryEntry& entry : history) {
    const auto command = decodeCommand(entry.command);
    if (const auto* error = std::get_if<CommandError>(&command)) throw std::runtime_error(error->message);
    const Outcome outcome = builder.apply(entry.index, entry.term, std::get<Command>(command));
    EXPECT_EQ(outcome.code, entry.outcome) << "entry " << entry.index.value << ": " << outcome.message;
    EXPECT_EQ(stateHash(builder.state()), entry.stateHash) << "entry " << entry.index.value;
    if (testing::Test::HasFailure()) break;  // all states behind it differ, too
  }
  return builder.state();
}

TEST_P(Formats, CommandsAreReadAndWrittenAgainByteForByte) {
  for (const std::string& name : histories())
    for (const HistoryEntry& entry : readHistory(read("commands-" + name))) {
      const auto command = decodeCommand(entry.command);
      ASSERT_TRUE(std::holds_alternative<Command>(command)) << name << ", entry " << entry.index.value;
      ASSERT_TRUE(areSame(encodeCommand(std::get<Command>(command)), entry.command))
          << name << ", entry " << entry.index.value;
    }
}

TEST_P(Formats, ReplayedCommandsGiveTheSameOutcomesStatesAndSnapshots) {
  for (const std::string& name : histories()) {
    SCOPED_TRACE(name);
    const ClusterState state = replayed(readHistory(read("commands-" + name)));
    EXPECT_TRUE(areSame(writeSnapshot(state), read("snapshot-" + name)));
  }
}

TEST_P(Formats, SnapshotsOpenWholeAndAreWrittenAgainByteForByte) {
  std::vector<std::string> names = histories();
  names.emplace_back("empty");
  for (const std::string& name : names) {
    SCOPED_TRACE(name);
    const std::string snapshot = read("snapshot-" + name);
    const ClusterState state = stateIn(snapshot);
    EXPECT_TRUE(areSame(writeSnapshot(state), snapshot));
    for (EventSeq seq = state.oldestEvent(); seq < state.nextEvent; seq = EventSeq(seq.value + 1))
      EXPECT_NE(findEvent(state, seq), nullptr) << "event " << seq.value;
  }
}

TEST_P(Formats, EventsAreReadAndWrittenAgainByteForByte) {
  const std::vector<std::string> events = recordsOf(read("events"));
  EXPECT_THAT(events, testing::Not(testing::IsEmpty()));
  for (const std::string& event : events) EXPECT_TRUE(areSame(encodeEvent(decodeEvent(event)), event));
}

// Two fields that are mixed up in reading and in writing alike are not seen by the tests above.
TEST_P(Formats, EveryFieldStandsWhereItStood) {
  const std::vector<std::string> events = recordsOf(read("events"));
  const std::vector<ClusterEvent> sameEvents = everyEvent();
  ASSERT_LE(events.size(), sameEvents.size());
  for (std::size_t i = 0; i < events.size(); ++i)
    EXPECT_TRUE(areSame(encodeEvent(sameEvents[i]), events[i])) << eventType(sameEvents[i].body);

  const std::vector<HistoryEntry> commands = readHistory(read("commands-full"));
  const History same = everyCommand();
  ASSERT_LE(commands.size(), same.entries().size());
  for (std::size_t i = 0; i < commands.size(); ++i)
    EXPECT_TRUE(areSame(same.entries()[i].command, commands[i].command))
        << "entry " << commands[i].index.value;
}

INSTANTIATE_TEST_SUITE_P(Released, Formats, testing::ValuesIn(releasedVersions()),
                         [](const auto& version) { return "Of" + version.param; });

}  // namespace
}  // namespace clusterkit::formats
