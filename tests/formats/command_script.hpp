// The parts of everyCommand() share these steps. Each part continues the history of the one before it.
#pragma once

#include <stdexcept>
#include <utility>

#include "formats/every_field.hpp"

namespace clusterkit::formats {

inline MemberId memberOf(std::uint32_t node, std::uint32_t directory = 1) {
  return fullSpec(node, directory).member;
}

inline NodeId nameOf(std::uint32_t node) { return fullSpec(node).id; }

class CommandScript {
 public:
  History take() { return std::move(history_); }

 protected:
  // Applies the command with all fields set, and returns its index. Throws if it is refused, because only an
  // applied command shows its fields in the state.
  LogIndex run(const CommandBody& body) {
    const Outcome outcome = history_.add(commandOf(body, "asked for, " + std::to_string(sequence_ + 1)));
    if (!outcome.applied())
      throw std::logic_error(std::string(commandName(body)) + " is not applied: " + outcome.message);
    return outcome.index;
  }

  // Works like run(), then sends the command without a request text, and then repeats that with the same
  // idempotency key. So the state has an outcome for each kind of key.
  LogIndex runThrice(const CommandBody& body) {
    const LogIndex index = run(body);
    Command again = commandOf(body, "");
    history_.add(again);
    ++again.origin.boot;
    history_.add(again);
    return index;
  }

  Command commandOf(const CommandBody& body, std::string request) {
    ++sequence_;
    now_ += std::chrono::nanoseconds(1'234'567'891);
    const std::uint64_t known = history_.state().appliedIndex.value + 1;
    return {{memberOf(1), 1'700'000'000'001, sequence_},
            now_,
            Idempotency{"key \xc3\xbc " + std::to_string(sequence_), LogIndex(known), std::move(request)},
            body};
  }

  const ClusterState& state() const { return history_.state(); }

  void activate(MemberId member) {
    const std::uint64_t incarnation = state().findNode(member)->incarnation;
    run(SetNodeStatus{
        member, incarnation, NodeStatus::Active, now_ - std::chrono::seconds(1), {}, state().mapEpoch()});
  }

  History history_;
  std::uint64_t sequence_ = 0;
  WallTime now_{std::chrono::seconds(1'700'000'000)};
};

// Appends the commands of worker groups, and all that were introduced after them.
CommandScript withLaterCommands(CommandScript script);

}  // namespace clusterkit::formats
