// Starts and ends the simulated programs, and sends them the clients' requests.
#pragma once

#include "simulation/moves/move_invariants.hpp"
#include "simulation/workloads/power_cut.hpp"

namespace clusterkit::sim {

// ProgramFleet owns all processes. Call it only outside of their tasks. Its arguments must outlive it.
class ProgramFleet final : public DurableApplication {
 public:
  ProgramFleet(MoveWorld& world, MoveInvariants& invariants) : world_(world), invariants_(invariants) {}

  // From now on, clients write to every program that calls itself a primary.
  void beginWrites();

  // Adds a machine whose node runs, and whose program does not.
  MemberId addMachine();
  // These three do nothing if the program is in that state already.
  void start(MemberId member);
  void kill(MemberId member);
  void stop(MemberId member);  // The program signs off, and ends a moment later.
  // The program has another name from its next start on.
  void rename(MemberId member) { ++programs_.at(member).renames; }
  bool hasRenamedAny() const;
  // Ends the program and its node for good, and erases the data.
  void retire(MemberId member);
  bool isRetired(MemberId member) const { return programs_.at(member).isRetired; }
  // Returns the machines that are not retired.
  std::vector<MemberId> members() const;

  // Runs a program whose hook does nothing for this long. It then signs off or is killed.
  void runTool(MemberId member, Duration duration);

  void powerOff() override;
  void powerOn(MemberId member) override { start(member); }
  bool serves(PartitionId partition) override;

 private:
  struct Installation {
    std::shared_ptr<StoreProgram> run;
    std::size_t renames = 0;
    bool isRetired = false;
  };

  void sendRequests();

  MoveWorld& world_;
  MoveInvariants& invariants_;
  std::map<MemberId, Installation> programs_;
  struct Tool;
  std::list<std::shared_ptr<Tool>> tools_;
  std::map<PartitionId, std::size_t> confirmationsSeen_;
};

}  // namespace clusterkit::sim
