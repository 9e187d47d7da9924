// Runs one writer and one reader at every node. Each stays with its node, and repeats its request until it
// succeeds. They measure how long a node has not served.
#pragma once

#include <deque>
#include <optional>

#include "simulation/cluster.hpp"

namespace clusterkit::sim {

class ServiceProbes {
 public:
  struct Probe {
    MemberId member;
    bool writes = false;
    std::optional<MonotonicTime> waitsSince = {};  // The first attempt of the open request began then.
    bool stopped = false;
    bool small = false;        // It writes one byte, whatever the other probes write.
    MonotonicTime servedAt{};  // A request of this kind last succeeded at the member then.
  };

  ServiceProbes(Cluster& cluster, Dice& dice, std::size_t valueBytes)
      : cluster_(cluster), dice_(dice), valueBytes_(valueBytes) {}
  ServiceProbes(const ServiceProbes&) = delete;
  ServiceProbes& operator=(const ServiceProbes&) = delete;

  // A probe ends with its node's process.
  void begin();
  void stop() { stopped_ = true; }
  void stopAt(MemberId member);

  const std::deque<Probe>& probes() const { return probes_; }

 private:
  void pause(Probe& probe);
  void attempt(Probe& probe);
  void sendAlongside(Probe& probe, MonotonicTime waitsSince);
  void send(Probe& probe, Duration timeout, const std::function<void(bool served)>& done);
  void finish(Probe& probe, bool served);

  Cluster& cluster_;
  Dice& dice_;
  const std::size_t valueBytes_;
  std::deque<Probe> probes_;
  bool stopped_ = false;
};

}  // namespace clusterkit::sim
