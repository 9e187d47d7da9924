#include "clients/call_journal.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <sstream>

namespace clusterkit::test {

RecordedCalls readCalls(const std::filesystem::path& journal, const CallFilter& filter) {
  const auto matches = [](const std::string& wanted, const std::string& found) {
    return wanted.empty() || wanted == found;
  };
  RecordedCalls calls;
  std::ifstream file(journal);
  std::size_t time = 0;
  // A line without its newline is still being written.
  for (std::string line; std::getline(file, line) && !file.eof(); ++time) {
    std::string node, event, callback, partition, source;
    std::istringstream(line) >> node >> event >> callback >> partition >> source;
    if (event == "joined" || !matches(filter.node, node) || !matches(filter.callback, callback) ||
        !matches(filter.partition, partition))
      continue;
    if (event == "began") {
      calls.push_back({node, callback, partition, source, time});
      continue;
    }
    const auto call = std::ranges::find_if(calls, [&](const RecordedCall& one) {
      return one.isRunning() && one.node == node && one.callback == callback && one.partition == partition;
    });
    if (call == calls.end()) throw std::runtime_error("no call has begun before the line: " + line);
    (event == "canceled" ? call->canceledAt : call->endedAt) = time;
    call->hasFailed = event == "failed";
  }
  return calls;
}

std::set<std::string> partitionsOf(const RecordedCalls& calls) {
  std::set<std::string> partitions;
  for (const RecordedCall& call : calls) partitions.insert(call.partition);
  return partitions;
}

void expectCallsWithinLimits(const RecordedCalls& calls) {
  for (const RecordedCall& call : calls) {
    RecordedCalls running = {call};
    for (const RecordedCall& other : calls)
      if (other.node == call.node && other.beganAt < call.beganAt && call.beganAt < other.endedAt)
        running.push_back(other);
    EXPECT_LE(running.size(), 8u) << call.node << " runs too many calls in line " << call.beganAt + 1;
    EXPECT_EQ(partitionsOf(running).size(), running.size())
        << call.node << " runs two calls for one partition in line " << call.beganAt + 1;
  }
}

}  // namespace clusterkit::test
