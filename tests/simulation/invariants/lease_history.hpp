// Checks that the leader's responses about sessions, locks, groups and workers are linearizable, including
// its refusals.
//
// Each of these objects is a register for the checker of linearizability.hpp. Its writes come from the log: a
// change happens when the first member applies it, whether a client or the leader's clock caused it. A
// response is a read: "there is no session" reads the session's register as absent, and "the lock is held"
// reads the lock's register with that holder.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "cluster/replication/coordinator.hpp"
#include "controller/leader_requests.hpp"
#include "simulation/invariants/verdict.hpp"

namespace clusterkit::sim {

class LeaseHistory {
 public:
  // Returns a moment after all earlier ones. A workload takes one when it sends a request.
  std::uint64_t tick() { return ++now_; }

  // Takes every new state of every member.
  void state(const ClusterState& state, ClusterObserver::Events events);

  // Each is called when the response arrives. Responses that claim nothing, such as timeouts, are left out.
  void sessionRenewed(std::uint64_t invoked, const std::string& session, const Result<DutyResult>& result);
  void lockRequested(std::uint64_t invoked, const std::string& key, const std::string& session,
                     const Result<DutyResult>& result);
  void workerRenewed(std::uint64_t invoked, const ReportWorker& report, const Result<DutyResult>& result);

  void judge(Verdict& verdict) const;

 private:
  struct Value {
    // This is a fencing number, a run, or any text for an object that only exists. Empty means absent.
    std::string holder = {};
    bool evicted = false;
    friend bool operator==(const Value&, const Value&) = default;
  };
  struct Access {
    bool writes = false;
    std::uint64_t position = 0;  // of the value
    std::uint64_t invoked = 0, returned = 0;
  };
  struct Register {
    std::vector<Value> values = {Value()};  // the checker knows each by its position
    std::vector<Access> accesses;
  };

  void take(const SessionChange& change);
  void take(const GroupChange& change);
  void write(const std::string& name, const Value& value);
  void read(const std::string& name, std::uint64_t invoked, const std::function<bool(const Value&)>& fits);
  void readPresence(const std::string& name, std::uint64_t invoked, bool present);

  std::uint64_t now_ = 0;
  EventSeq nextEvent_;
  std::map<std::string, Register> registers_;
  std::map<std::string, std::pair<std::string, std::string>> workers_;  // group and id, by register
};

}  // namespace clusterkit::sim
