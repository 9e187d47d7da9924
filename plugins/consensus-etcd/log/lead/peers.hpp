// The messages between nodes. A follower reports to its leader what it has applied, and the reply shows that
// its writes can reach the leader. A node that has resigned as unreachable probes all lease holders instead.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "log/follow/reader.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

// Runs on the node loop. The constructor's arguments must outlive it.
class Peers {
 public:
  // When a member's last message arrived, and which index it had applied.
  struct Heard {
    MonotonicTime at;
    std::uint64_t applied = 0;
  };
  // What this node has to send.
  struct Task {
    std::uint64_t leader = 0, epoch = 0;  // The leader to report to; 0 = none.
    bool probesHolders = false;           // Probe all lease holders; see Leadership::probesHolders().
    std::uint64_t needs = 0;              // See Note::needs.
  };

  Peers(Context& context, const Replica& replica, Reader& reader)
      : context_(context), replica_(replica), reader_(reader) {}

  // Sends the messages that are due: one for each Context::beat(), and earlier reports of progress.
  void advance(const Task& task);
  // Records a message and replies to it. Counts and drops one that is invalid or from another cluster.
  void onMessage(std::uint64_t from, std::string_view bytes);
  void onPeerUp(std::uint64_t member);

  // Returns the member's last report, or null if there is none.
  const Heard* heard(std::uint64_t member) const;
  // Returns whether a message from the member has arrived within the last four beats.
  bool hears(std::uint64_t member, MonotonicTime now) const;
  // Returns the leader's epoch if more than four beats have had no reply, and otherwise 0.
  std::uint64_t unreachableEpoch() const;
  // Returns the highest Note::needs that a member has sent within the last four beats, or 0.
  std::uint64_t needs() const { return needs_; }
  // Returns whether the leader's last reply said that the engine is out of space.
  bool leaderIsFull() const { return leaderIsFull_; }

 private:
  void send(std::uint64_t to, bool isReply);

  Context& context_;
  const Replica& replica_;
  Reader& reader_;
  Task task_;
  std::map<std::uint64_t, Heard> heard_;  // Has no entries for senders that are not members.
  MonotonicTime beatAt_, reportAt_, needsUntil_;
  std::uint64_t reported_ = 0, missedResponses_ = 0, needs_ = 0;
  std::uint64_t leaderApplied_ = 0;
  bool leaderIsFull_ = false;
};

}  // namespace clusterkit::etcd
