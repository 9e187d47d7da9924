// Moves the leadership away from a node with bad links, under any consensus plugin. It sends the messages of
// cluster/serving/link_comparison.hpp, and only on request. The nodes that take part are called
// witnesses: the leader and the other voters, or a few live nodes if no node votes.
//
// Use it only on the node loop. The constructor's arguments must outlive it.
#pragma once

#include <optional>
#include <vector>

#include "cluster/replication/coordinator.hpp"
#include "cluster/serving/link_comparison.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

class LinkCheck {
 public:
  LinkCheck(EventLoop& loop, Log& log, Coordinator& coordinator, const TransportPort& transport);
  LinkCheck(const LinkCheck&) = delete;
  LinkCheck& operator=(const LinkCheck&) = delete;

  // Asks the witnesses to compare their links. Call it repeatedly while the leader's links are in doubt.
  void request();
  // Discards the comparison. Call it when the leader changes.
  void reset();
  // Sends nothing from now on.
  void stop();

 private:
  std::vector<MemberId> witnesses() const;
  void onRequest(const LinkCheckRequest& message);
  void onEcho(MemberId from, const LinkEcho& echo);
  void onOffer(MemberId from, const LeadershipOffer& offer);
  void transferTo(MemberId successor);
  void compare();
  void nextRound();
  void send(MemberId to, Lane lane, const PeerMessage& message);

  EventLoop& loop_;
  Log& log_;
  Coordinator& coordinator_;
  const TransportPort& transport_;
  std::optional<LinkComparison> comparison_;  // It is set while the timer is pending.
  std::vector<MemberId> compared_;            // These are the witnesses of `comparison_`.
  std::uint64_t lastRound_ = 0;
  MonotonicTime nextRequest_{}, nextComparison_{};
  MonotonicTime wantedUntil_{};    // The comparison ends then, unless it is requested again.
  MonotonicTime offersAgainAt_{};  // A node that has handed over makes no offer until then.
  bool isTransferring_ = false;
  bool stopped_ = false;
  LoopTimer timer_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
