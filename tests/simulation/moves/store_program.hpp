// One run of a simulated application that keeps its partitions with data hooks.
#pragma once

#include "simulation/moves/client_kit.hpp"

namespace clusterkit::sim {

class MoveInvariants;

// A RelayedWrite stands for a write to a program like the Go library's server-side example. It has no data,
// because only its path is checked.
struct RelayedWrite {
  PartitionId partition;
  MonotonicTime movingSince, lastHopAt;
  std::size_t hops = 0;
  std::size_t rounds = 0;  // A primary has passed it on this often.
};

// StoreProgram is the careful program for which the guarantees hold. Its primary confirms a write only if all
// live listed replicas have stored it within half a second. Its hook merges, and fails if any fetch fails.
// With callbacks, it is the manual's store instead, whose writes take any time and confirm their route.
// Call its functions in tasks of its process. The arguments must outlive it.
class StoreProgram {
 public:
  // It serves fetches at once, and starts its library after `startDelay`.
  StoreProgram(MoveWorld& world, Machine& machine, MoveInvariants& invariants, std::string name,
               Duration startDelay);
  ~StoreProgram() { process_.machine.program = nullptr; }
  StoreProgram(const StoreProgram&) = delete;
  StoreProgram& operator=(const StoreProgram&) = delete;

  Process& process() { return process_; }
  ClientKit& kit() { return kit_; }

  // Takes a client's write, if the program is the primary.
  void write(PartitionId partition);
  // The primary passes the write on to all replicas, by the route that clients use. A replica keeps it. Any
  // other program forwards it to the first owner that takes it. `round` counts the primaries that this
  // message has passed.
  void relay(const std::shared_ptr<RelayedWrite>& write, std::size_t round = 0);

 private:
  WriteSet& store(PartitionId partition) { return process_.machine.store[partition.value]; }
  ClientKit::Hooks hooks();
  Owners replicasOf(PartitionId partition) const;
  void writeByRoute(PartitionId partition);
  void replicate(PartitionId partition, std::size_t write, const Owners& replicas, MonotonicTime deadline);
  void forward(const std::shared_ptr<RelayedWrite>& write, std::size_t round, Owners targets);
  void copy(PartitionId partition, Owners sources, const Respond<bool>& done);
  void release(PartitionId partition);
  void drop(PartitionId partition, const Respond<bool>& done);

  Process process_;
  MoveInvariants& invariants_;
  ClientKit kit_;
};

}  // namespace clusterkit::sim
