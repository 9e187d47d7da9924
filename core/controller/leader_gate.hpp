// Duties on the way to the leader (cluster/replication/leader_forwarder.hpp), which knows them as bytes only. Everything [loop].
#pragma once

#include "cluster/replication/coordinator.hpp"
#include "controller/leader_requests.hpp"

namespace clusterkit {

using DutyAnswer = UniqueFunction<void(Result<DutyResult>)>;

class DutyHandler {
 public:
  virtual ~DutyHandler() = default;
  // Carries out a duty; called only while this node leads.
  virtual void handle(const Duty& duty, MonotonicTime deadline, DutyAnswer answer) = 0;
  // Somebody asks for a duty while no leader is known. What may help to have one can be done here.
  virtual void noLeaderFor(const Duty& duty) = 0;
};

class LeaderGate final : private RequestHandler {
 public:
  // Both outlive this object.
  LeaderGate(Coordinator& coordinator, DutyHandler& handler);
  ~LeaderGate() override;
  LeaderGate(const LeaderGate&) = delete;
  LeaderGate& operator=(const LeaderGate&) = delete;

  // Failures: Unknown = possibly done; everything else: definitely not done. NotLeader: no leader was found.
  // The answer comes once, never inside this call.
  void ask(Duty duty, MonotonicTime deadline, DutyAnswer answer);

 private:
  void handle(std::string_view request, MonotonicTime deadline, RequestAnswer answer) override;

  Coordinator& coordinator_;
  DutyHandler& handler_;
};

}  // namespace clusterkit
