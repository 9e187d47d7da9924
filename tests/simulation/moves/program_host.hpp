// The part of a simulated node that programs talk to.
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <optional>

#include "cluster/replication/lease_clock.hpp"
#include "cluster/replication/state_age.hpp"
#include "controller/leader_duties.hpp"
#include "events/programs/program_table.hpp"
#include "moves/copy_agent.hpp"

namespace clusterkit::sim {

using SharedState = std::shared_ptr<const ClusterState>;
template <class Response>
using Respond = std::function<void(Response)>;

struct MapResponse {
  SharedState state;
  std::optional<Duration> lease;  // It counts from the request. There is none if primaries need no lease.
};

// ProgramHost connects the real CopyAgent, ProgramTable, LeaseClock and StateAge as core/node does, and
// imitates the routes for programs, the map and the events. It runs on the node's loop. Its arguments must
// outlive it.
class ProgramHost final : private ClusterObserver {
 public:
  ProgramHost(EventLoop& loop, Log& log, Coordinator& coordinator, LeaderDuties& duties);

  // Returns whether the node has joined. The other functions require that.
  bool isReady() const { return coordinator_.current().findNode(coordinator_.self()) != nullptr; }
  ProgramGrant report(const ProgramReport& report);
  void signOff(const std::string& program, const std::string& run, Task done);
  // These two respond when the map has changed after `since`, or an event follows `after`, or `wait` has
  // passed.
  void pollMap(LogIndex since, Duration wait, Respond<MapResponse> respond);
  void pollEvents(EventSeq after, Duration wait, Respond<SharedState> respond);

 private:
  struct Poll {
    std::function<bool()> hasNews;
    Task respond;
  };

  void onState(const ClusterState& state, Events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

  void tick();
  void confirmState(StateAge::Confirmed confirmed);
  MonotonicTime expire();
  SharedState sharedState();
  void await(Duration wait, Poll poll);

  EventLoop& loop_;
  Coordinator& coordinator_;
  LeaseClock lease_;
  StateAge age_;
  ProgramTable table_;
  CopyAgent agent_;
  MonotonicTime expiredAt_{};
  bool renewsLease_ = false;
  SharedState shared_;
  std::list<std::shared_ptr<Poll>> polls_;
  Lifetime lifetime_;
};

}  // namespace clusterkit::sim
