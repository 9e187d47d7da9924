// The liveness invariants that hold while a fault lasts. README.md explains each name.
#pragma once

#include <deque>
#include <map>

#include "simulation/gray/bounds.hpp"
#include "simulation/gray/gray_nemesis.hpp"
#include "simulation/gray/lease_holders.hpp"
#include "simulation/gray/service_probes.hpp"

namespace clusterkit::sim {

// The lease holders at one node.
struct NodeLeases {
  NodeLeases(Cluster& cluster, WorkerRoute& route, MemberId at)
      : member(at), lock(cluster, at), worker(cluster, route, at) {}

  const MemberId member;
  LockHolder lock;
  SteadyWorker worker;
};

// One object checks one stage of a run. The stage begins at construction, when the cluster must have a
// leader. The parts must outlive the object.
class GrayInvariants {
 public:
  struct Parts {
    Cluster& cluster;
    const GrayNemesis& nemesis;
    const ServiceProbes& probes;
    const std::deque<NodeLeases>& leases;
  };

  GrayInvariants(const Parts& parts, const Bounds& bounds);

  // Reports to the cluster's verdict what is broken at this moment.
  void check();

 private:
  void checkLeadership();
  void checkService();
  void checkLeases();
  void checkReadiness(SimNode& node);
  bool isOverdue(MonotonicTime since, Duration limit) const;
  void broken(std::string_view invariant, const std::string& detail);

  const Parts parts_;
  const Bounds bounds_;
  const MonotonicTime began_;
  const MemberId leader_;
  const Term term_;
  Term newestTerm_ = term_;
  MonotonicTime electedAt_{};  // The leader of `newestTerm_` was first seen then, unless that is `term_`.
  bool replaced_ = false;
  std::map<MemberId, MonotonicTime> lastReady_;
};

}  // namespace clusterkit::sim
