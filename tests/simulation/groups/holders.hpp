// The invariants of groups. They compare what the workers do with the grants of the log.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "cluster/replication/coordinator.hpp"
#include "simulation/invariants/verdict.hpp"
#include "support/simulated_loop.hpp"

namespace clusterkit::sim {

class Holders {
 public:
  Holders(const Scheduler& scheduler, Verdict& verdict) : scheduler_(scheduler), verdict_(verdict) {}

  // A process is identified by its run number. It holds a partition from began() until ended(), and never
  // beyond the expiry of its lease.
  void leased(std::uint64_t process, MonotonicTime end) { processes_[process].leaseEnd = end; }
  void began(std::uint64_t process, const std::string& partition, LogIndex epoch);
  void ended(std::uint64_t process, const std::string& partition);
  // From now on, the process serves the keys whose hash modulo `count` is a partition that it holds.
  void hashesWith(std::uint64_t process, std::uint32_t count);

  // A response with this version gives the process a lease, whether the process hears of it or not.
  void promised(std::uint64_t process, LogIndex version, MonotonicTime end);
  void left(std::uint64_t process) { processes_[process].hasLeft = true; }

  // At any node. Each event counts when the first node applies it.
  void applied(ClusterObserver::Events events);
  // The log has decided about a write that names this grant.
  void wrote(const std::string& partition, LogIndex epoch, const Outcome& outcome);

  // Call this at the end. A grant or lease that ends too early is reported only now, because it often leads
  // to two holders, which is the more informative failure.
  void judge() const;

  std::size_t begun() const { return begun_; }
  std::size_t fenced() const { return fenced_; }  // writes that were refused

 private:
  struct Process {
    MonotonicTime leaseEnd, promised;  // as it counts, and as it may count
    LogIndex expiry;                   // where the log has last ended its lease,
    MonotonicTime expiredAt;           // and when
    bool hasLeft = false;
    std::uint32_t count = 0;
  };
  struct Partition {
    std::map<std::uint64_t, LogIndex> work;  // the epoch, by process
    LogIndex newest;                         // epoch with which work has begun,
    std::uint64_t newestBy = 0;              // and in which process
    std::map<LogIndex, LogIndex> grants;     // by epoch, the index of its end; 0: it lasts
    std::string worker;                      // of the last grant
    LogIndex formerEpoch, splitAt;           // A split gave the grant with `formerEpoch` a second epoch.
  };

  bool hasLease(std::uint64_t process) const { return scheduler_.now() < processes_.at(process).leaseEnd; }
  void changed(const GroupChange::Grant& grant, LogIndex index, bool bySplit);
  void expectOneServerPerKey();
  void worksWithoutGrant(std::uint64_t process, const std::string& partition, LogIndex epoch);
  void expectOver(std::uint64_t process, MonotonicTime promised);

  const Scheduler& scheduler_;
  Verdict& verdict_;
  std::map<std::uint64_t, Process> processes_;
  std::map<std::string, Partition> partitions_;
  EventSeq lastEvent_;
  std::optional<Violation> tooEarly_;
  std::size_t begun_ = 0, fenced_ = 0;
};

}  // namespace clusterkit::sim
