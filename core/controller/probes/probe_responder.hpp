// Every node's side of failure detection: answers the leader's probes, and probes another node on the
// leader's behalf. Everything [loop].
#pragma once

#include <map>

#include "controller/probes/probe_payload.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

class ProbeResponder {
 public:
  using Answered = UniqueFunction<void(MemberId node, const ProbeAnswer& answer)>;

  // `timeout`: how long a probe for somebody else is waited for. Answers to this node's own probes go to
  // `answered`.
  ProbeResponder(EventLoop& loop, PeerLink& peers, ProbePayload& news, Duration timeout, Answered answered);
  ProbeResponder(const ProbeResponder&) = delete;
  ProbeResponder& operator=(const ProbeResponder&) = delete;

  void setTimeout(Duration timeout) { timeout_ = timeout; }

  using Reached = UniqueFunction<void(bool reachable)>;
  // Probes `target` once, and calls `then` at its response or after `timeout`. Destruction drops the callback.
  void reach(MemberId target, Duration timeout, Reached then);

  static constexpr std::size_t kMaxInquiries = 1024;  // under way for others

 private:
  struct Inquiry {
    Inquiry(MemberId probed, Reached callback, EventLoop& loop, Task onTimeout)
        : target(probed), then(std::move(callback)), expiry(loop, std::move(onTimeout)) {}

    MemberId target;
    Reached then;
    LoopTimer expiry;
  };

  void answer(MemberId to, const Probe& probe);
  void inquire(MemberId asker, const IndirectProbe& question);
  void onAnswer(MemberId from, const ProbeAnswer& answer);
  void finish(std::uint64_t own, bool reachable);

  EventLoop& loop_;
  PeerLink& peers_;
  ProbePayload& news_;
  Duration timeout_;
  Answered answered_;
  std::uint64_t nextOwn_;
  std::map<std::uint64_t, Inquiry> inquiries_;
};

}  // namespace clusterkit
