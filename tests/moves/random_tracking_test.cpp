// Any order of commands must leave records that make sense, and from which the copies can finish.
#include "cluster/apply/random_commands.hpp"
#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

class RandomTracking : public TrackedFixture {
 protected:
  static bool isAmong(std::span<const MemberId> members, MemberId one) {
    return std::ranges::count(members, one) > 0;
  }

  std::string faultOfRecord(const CopiesRecord& copies) const {
    const auto listed = state().partitions->ownersOf(copies.partition);
    if (listed.empty() || !isAmong(copies.whole, listed.front())) return "the primary is not in sync";
    if (copies.assigned.empty()) return "nobody is assigned";
    for (const MemberId owner : copies.whole)
      if (!isAmong(listed, owner) || isAmong(copies.earlier, owner))
        return "an in-sync owner has another role";
    for (const FillingOwner& owner : copies.filling)
      if (!isAmong(listed, owner.member) || isAmong(copies.whole, owner.member))
        return "a merge is misplaced";
    for (const Owners* members : {&copies.assigned, &copies.whole, &copies.earlier, &copies.unconfirmed})
      for (const MemberId one : *members)
        if (!state().findNode(one) || std::ranges::count(*members, one) > 1) return "a list is invalid";
    return isAmong(copies.unconfirmed, listed.front()) ? "the primary merges from itself" : "";
  }

  std::string faultOfTracking() const {
    if (!state().tracksCopies) return {};
    for (const auto& entry : state().copies)
      if (const std::string fault = faultOfRecord(entry.value); !fault.empty())
        return toString(entry.value.partition) + ", " + summary(entry.value.partition) + ": " + fault;
    for (const auto& entry : state().handoffs)
      if (record(entry.value.partition) == nullptr) return "a move has no record";
    for (const PartitionReleased& event : eventsOf<PartitionReleased>()) {
      const NodeRecord* former = state().findNode(event.node);
      if (former &&
          std::ranges::count(partitionsInvolving(state(), former->spec.member), event.partition) > 0)
        return event.node + " is released from a partition that it needs";
    }
    return {};
  }

  // Returns the next command that is about nodes or moves.
  CommandBody nextAboutOwners(RandomCommands& commands) const {
    for (;;) {
      CommandBody body = commands.next(state()).body;
      const std::string_view name = commandName(body);
      for (const char* part : {"node", "rebalance", "moves", "promote", "recover", "copies"})
        if (name.find(part) != std::string_view::npos &&
            (name != SetRebalancePolicy::name || commands.below(8) == 0))
          return body;
    }
  }

  void heal() {
    const auto nodes = state().nodes;
    for (const auto& entry : nodes) {
      const int number = static_cast<int>(entry.value->spec.member.value);
      if (!isLive(node(number).status)) must(RejoinNode{node(number).spec, {}});
      if (node(number).status == NodeStatus::Joining) must(status(number, NodeStatus::Active));
      must(hooksOf(number, {{hookNameOfProgram("store"), {++lastRun_}}}));
    }
  }

  void play(unsigned seed) {
    bootstrapTracked(4, seed % 3 == 0 ? owners({1}) : owners({1, 2}), 4);
    RandomCommands commands(seed);
    RandomHookCommands hooks(~seed);
    for (int step = 0; step < 150; ++step) {
      const CommandBody body = commands.below(2) == 0 ? hooks.next(state()) : nextAboutOwners(commands);
      run(body);
      ASSERT_EQ(faultOf(state()) + faultOfTracking(), "") << "after " << commandName(body) << " " << index_;
    }
    if (!state().tracksCopies) return;
    heal();
    for (PartitionId partition(0); partition.value < 4; ++partition.value) {
      finishCopies(partition);
      EXPECT_EQ(record(partition), nullptr) << summary(partition);
    }
  }
};

TEST_F(RandomTracking, KeepsEveryRecordValidAndFinishesOnceAllProgramsWork) {
  for (unsigned seed = 1; seed <= 60 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    builder_ = StateBuilder(ClusterState());
    play(seed);
  }
}

}  // namespace
}  // namespace clusterkit
