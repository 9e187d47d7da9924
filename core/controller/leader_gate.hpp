// Duties on the way to the leader (cluster/replication/leader_forwarder.hpp), which knows them as bytes only. Everything [loop].
#pragma once

#include <optional>

#include "cluster/replication/coordinator.hpp"
#include "controller/leader_requests.hpp"

namespace clusterkit {

using DutyAnswer = UniqueFunction<void(Result<DutyResult>)>;
// A response that the leader has taken from its state or memory without proposing anything. The state may be stale, so
// LeaderDuties sends it only after a read barrier. A function that returns none has taken the DutyAnswer and responds
// by itself; one that returns a refusal has changed nothing and left the DutyAnswer alone.
using LocalRefusal = std::optional<Result<DutyResult>>;

// Renewals of leases can be repeated without harm, and must not wait for long.
inline bool isRenewal(const Duty& duty) {
  return std::holds_alternative<RenewSessionDuty>(duty) || std::holds_alternative<RenewWorkerDuty>(duty);
}
// How long the asking node waits to apply the index of a confirmed renewal. Then it sends the client to another node.
inline constexpr Duration kRenewalApplyTimeout = std::chrono::milliseconds(500);

class DutyHandler {
 public:
  virtual ~DutyHandler() = default;
  // Carries out a duty; called only while this node leads.
  virtual void handle(const Duty& duty, MonotonicTime deadline, DutyAnswer answer) = 0;
  // Somebody asks for a duty while no leader is known. What may help to have one can be done here.
  virtual void noLeaderFor(const Duty& duty) = 0;
  // See RequestHandler::onProposed().
  virtual void onProposed(const Command&) {}
};

class LeaderGate final : private RequestHandler {
 public:
  // Both outlive this object.
  LeaderGate(Coordinator& coordinator, DutyHandler& handler);
  ~LeaderGate() override;
  LeaderGate(const LeaderGate&) = delete;
  LeaderGate& operator=(const LeaderGate&) = delete;

  // Failures: Unknown = possibly done; everything else: definitely not done. NotLeader: no leader was found.
  // The answer comes once, never inside this call. A renewal whose leader is lost is sent to the next one.
  void ask(Duty duty, MonotonicTime deadline, DutyAnswer answer);

 private:
  void handle(std::string_view request, MonotonicTime deadline, RequestAnswer answer) override;
  void onProposed(const Command& command) override { handler_.onProposed(command); }

  Coordinator& coordinator_;
  DutyHandler& handler_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
