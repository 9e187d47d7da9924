// Writes the golden files of this version: write_formats FOLDER. Not run by ctest; the README says when it is
// wanted.
#include <filesystem>
#include <fstream>
#include <iostream>

#include "cluster/apply/random_commands.hpp"
#include "cluster/codec/event_codec.hpp"
#include "cluster/codec/snapshot.hpp"
#include "formats/data_directory.hpp"
#include "formats/every_field.hpp"
#include "formats/every_message.hpp"
#include "formats/record_list.hpp"

namespace clusterkit::formats {
namespace {

namespace fs = std::filesystem;

void write(const fs::path& file, const std::string& bytes) {
  std::ofstream out(file, std::ios::binary);
  if (!(out << bytes).flush()) throw std::runtime_error("cannot write " + file.string());
}

void writeHistory(const fs::path& directory, const std::string& name, const History& history) {
  write(directory / ("commands-" + name), writeHistory(history.entries()));
  write(directory / ("snapshot-" + name), writeSnapshot(history.state()));
}

// Has every kind of record that random commands lead to.
bool isRich(const ClusterState& s) {
  return !s.pendingMoves.empty() && !s.handoffs.empty() && !s.departed.empty() && !s.retiredKeys.empty() &&
         !s.values.empty() && !s.sinkCursors.empty() && s.lastRebalance && s.leader;
}

History randomHistory(unsigned seed) {
  constexpr std::size_t kMaxLength = 400;
  RandomCommands commands(seed);
  History history;
  while (history.entries().size() < kMaxLength && !isRich(history.state()))
    history.add(commands.next(history.state()));
  return history;
}

void writeList(const fs::path& file, const std::vector<std::string>& records) {
  std::string list;
  for (const std::string& record : records) appendRecord(list, record);
  write(file, list);
}

void writeRecords(const fs::path& directory) {
  write(directory / "snapshot-empty", writeSnapshot(ClusterState()));
  writeHistory(directory, "full", everyCommand());
  for (const unsigned seed : {1u, 2u, 3u, 14u})
    writeHistory(directory, "random-" + std::to_string(seed), randomHistory(seed));
  std::vector<std::string> events;
  for (const ClusterEvent& event : everyEvent()) events.push_back(encodeEvent(event));
  writeList(directory / "events", events);
  writeList(directory / "peer-messages", everyPeerMessage());
  writeList(directory / "duties", everyDuty());
  writeList(directory / "duty-results", everyDutyResult());
}

}  // namespace
}  // namespace clusterkit::formats

int main(int count, char** arguments) {
  if (count != 2) {
    std::cerr << "write_formats FOLDER\n";
    return 2;
  }
  try {
    const std::filesystem::path directory = arguments[1];
    std::filesystem::create_directories(directory);
    clusterkit::formats::writeRecords(directory);
    clusterkit::formats::writeDataDirectory(directory);
  } catch (const std::exception& error) {
    std::cerr << "write_formats: " << error.what() << "\n";
    return 1;
  }
}
