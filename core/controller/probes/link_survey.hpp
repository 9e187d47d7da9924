// Finds out whether other members reach each other, which the leader's own links do not show.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "cluster/replication/peer_link.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// LinkSurvey asks members to probe each other, with the indirect probes of failure detection. It runs on the
// node loop. The references must outlive the object, whose destruction drops the waiting callbacks.
class LinkSurvey {
 public:
  using Then = UniqueFunction<void(bool connected)>;

  LinkSurvey(EventLoop& loop, PeerLink& peers) : loop_(loop), peers_(peers) {}

  // Calls `then` with true once one of `members` has reached `others` of them, which is at least 1. After
  // `timeout`, it calls `then` with false.
  void run(const std::vector<MemberId>& members, std::size_t others, Duration timeout, Then then);
  // Ignores the responses to other requests.
  void onAnswer(MemberId from, const IndirectAnswer& response);

 private:
  struct Survey {
    std::size_t others;
    Then then;
    std::map<MemberId, std::set<MemberId>> reached = {};
  };
  void end(std::uint64_t sequence, bool connected);

  EventLoop& loop_;
  PeerLink& peers_;
  std::map<std::uint64_t, Survey> surveys_;
  std::uint64_t lastSequence_ = std::uint64_t{1} << 61;  // The failure detector counts from 0.
  Lifetime lifetime_;
};

}  // namespace clusterkit
