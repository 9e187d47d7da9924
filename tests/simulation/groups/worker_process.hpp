// One run of a worker: the product's WorkerState, with work that takes time to stop. Its requests and
// responses can be lost, delayed and duplicated.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "simulation/groups/group_plan.hpp"
#include "simulation/groups/holders.hpp"
#include "simulation/groups/worker_route.hpp"

namespace clusterkit::sim {

// WorkerParts is what all processes share. It must outlive them.
struct WorkerParts {
  Cluster& cluster;
  const GroupPlan& plan;
  Dice& dice;
  WorkerRoute& route;
  Holders& holders;
  bool calm = false;        // Nothing is lost, late or duplicated any more, and nobody makes fenced writes.
  bool multiplied = false;  // Some node has applied the multiplication.
  LastingFault lasting = LastingFault::None;
  std::uint64_t victim = 0;  // A lasting fault of one worker affects this process.
};

class WorkerProcess {
 public:
  // It starts at once. `number` names its run, and is not 0.
  WorkerProcess(const WorkerParts& parts, std::uint64_t number, std::string id, std::uint32_t weight);
  WorkerProcess(const WorkerProcess&) = delete;
  WorkerProcess& operator=(const WorkerProcess&) = delete;

  void crash();
  void leave();
  void pauseFor(Duration span);
  void cutFor(Duration span);
  void stall();
  void giveBack();
  void reachOnly(MemberId member, Duration span);

  std::uint64_t number() const { return number_; }
  const std::string& id() const { return id_; }
  std::uint32_t weight() const { return weight_; }
  bool stays() const { return !ended_ && !leaving_; }
  bool works() const { return !work_.empty() && now() < state_.stopsAt(); }
  // Returns true if the work on this grant is within its lease, and was not told to stop.
  bool worksOn(const std::string& partition, LogIndex epoch) const;
  bool worksOn(const std::string& partition) const {
    return work_.contains(partition) && worksOn(partition, work_.at(partition).epoch);
  }

 private:
  struct Work {
    LogIndex epoch;
    MonotonicTime endsAt = MonotonicTime::max();  // This is set once the work is told to stop.
  };

  MonotonicTime now() const { return parts_.cluster.scheduler().now(); }
  bool suffers(LastingFault fault) const { return parts_.lasting == fault && parts_.victim == number_; }
  void wakeAt(MonotonicTime when);
  void turn();
  void work();
  void take(const WorkerState::Step& step);
  void adoptCount();
  void ask();
  void hear(const WorkerState::Request& request, const WorkerRoute::Reply& reply);
  void checkpoint();
  void chooseNode();
  void send(const std::function<void()>& arrive, MonotonicTime notBefore = {});

  const WorkerParts& parts_;
  Dice& dice_;
  const std::uint64_t number_;
  const std::string id_;
  const std::uint32_t weight_;
  const Duration ttl_;
  WorkerState state_;
  std::map<std::string, Work> work_;
  MemberId node_;
  std::uint64_t awaited_ = 0;  // This numbers the last request, until its response has arrived.
  MonotonicTime asksAt_{}, wakesAt_ = MonotonicTime::max();
  MonotonicTime lastArrival_{};  // A request last arrived at a node at this time.
  MonotonicTime pausedUntil_{}, cutUntil_{}, stalledUntil_{}, keepsNodeUntil_{};
  std::uint32_t count_ = 0;  // It hashes keys with this count.
  // With `fixedCount_`, it acts like a released library: it keeps its count, and names it only until it has
  // joined.
  bool fixedCount_ = false, joined_ = false;
  bool leaving_ = false, ended_ = false;
};

}  // namespace clusterkit::sim
