// The fixture of the write path tests is a scripted cluster of three nodes, in which node 1 is the leader.
// Each test gets its own cluster, which runs on the test's thread in simulated time. A helper that does not
// find its response or message fails the test.
#pragma once

#include <gmock/gmock.h>

#include "cluster/codec/command_codec.hpp"
#include "cluster/replication/scripted_cluster.hpp"

namespace clusterkit::test {

class Writes : public testing::Test {
 protected:
  using Fate = WriteResult::Fate;

  void SetUp() override {
    for (const std::uint64_t member : {1, 2, 3}) cluster_.start(member);
    cluster_.found();
  }

  static SetValue put(const std::string& value) { return SetValue{"k", value, {}}; }
  Fate fateOf(const ScriptedCluster::Fate& fate) {
    if (!cluster_.runUntil([&] { return fate->has_value(); })) ADD_FAILURE() << "no response";
    return fate->has_value() ? (*fate)->fate : Fate::Unknown;
  }
  // Counts the log entries that write this value.
  std::size_t timesLogged(const std::string& value) const {
    std::size_t times = 0;
    for (const std::string& bytes : cluster_.log()) {
      const Command command = std::get<Command>(decodeCommand(bytes));
      const auto* set = std::get_if<SetValue>(&command.body);
      times += set != nullptr && *set->bytes == value ? 1 : 0;
    }
    return times;
  }
  // Drops node 1's proposal and returns its token. Node 3 becomes the leader and commits a write.
  ck_token loseWithLeadership() {
    auto& waiting = cluster_.node(1).consensus.object->waiting;
    EXPECT_EQ(waiting.size(), 1U);
    const ck_token token = waiting.empty() ? 0 : waiting.front().token;
    waiting.clear();
    cluster_.lead(3, 2);
    cluster_.commits = true;
    EXPECT_EQ(fateOf(cluster_.propose(3, put("of the new term"))), Fate::Applied);
    return token;
  }
  // Returns the last message that contains this text.
  CarriedMessage carried(const std::string& text) const {
    for (auto message = cluster_.carried.rbegin(); message != cluster_.carried.rend(); ++message)
      if (message->bytes.find(text) != std::string::npos) return *message;
    ADD_FAILURE() << "nothing was sent with " << text;
    return {};
  }
  std::string valueAt(std::uint64_t member) {
    const StoredValue* value = cluster_.node(member).coordinator.current().findValue("k");
    return value != nullptr ? *value->bytes : "(absent)";
  }

  ScriptedCluster cluster_;
};

}  // namespace clusterkit::test
