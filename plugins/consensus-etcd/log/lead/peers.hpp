// What nodes tell each other over the transport. A follower reports to its leader what it has applied, and the
// reply shows that its writes can get there. A node that has resigned asks all holders of a lease instead.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "log/follow/reader.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

class Peers {
 public:
  struct Heard {
    MonotonicTime at;
    std::uint64_t applied = 0;
  };
  struct Task {
    std::uint64_t leader = 0, epoch = 0;  // to report to; 0 = nobody
    bool canvasses = false;
    std::uint64_t needs = 0;  // see Note
  };

  Peers(Context& context, const Replica& replica, Reader& reader)
      : context_(context), replica_(replica), reader_(reader) {}

  void advance(const Task& task);
  void onMessage(std::uint64_t from, std::string_view bytes);
  void onPeerUp(std::uint64_t member);

  const Heard* heard(std::uint64_t member) const;  // null: never
  bool hears(std::uint64_t member, MonotonicTime now) const;
  std::uint64_t misses() const;                   // see Holder
  std::uint64_t needs() const { return needs_; }  // the most that a member has lately needed
  bool leaderIsFull() const { return leaderIsFull_; }

 private:
  void send(std::uint64_t to, bool isReply);

  Context& context_;
  const Replica& replica_;
  Reader& reader_;
  Task task_;
  std::map<std::uint64_t, Heard> heard_;  // members only
  MonotonicTime beatAt_, reportAt_, needsUntil_;
  std::uint64_t reported_ = 0, unanswered_ = 0, needs_ = 0;
  std::uint64_t leaderApplied_ = 0;
  bool leaderIsFull_ = false;
};

}  // namespace clusterkit::etcd
