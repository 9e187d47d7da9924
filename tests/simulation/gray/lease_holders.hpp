// A lock holder and a worker that stay with one node. They use the default leases, and renew and give up when
// the client library does (clients/cpp/client). They have no competitors, so they can lose what they hold
// only by a missed renewal.
#pragma once

#include <string>

#include "simulation/groups/worker_route.hpp"

namespace clusterkit::sim {

class LockHolder {
 public:
  // It creates its session and acquires its lock at once.
  LockHolder(Cluster& cluster, MemberId member);
  LockHolder(const LockHolder&) = delete;
  LockHolder& operator=(const LockHolder&) = delete;

  bool holds() const;
  // Returns when the open renewal began, or when the next one will begin.
  MonotonicTime renewsAt() const { return renewalBegan_; }
  void stop() { stopped_ = true; }

 private:
  void acquire();
  void renewAt(MonotonicTime when);
  void renew();

  Cluster& cluster_;
  const MemberId member_;
  std::string session_;
  MonotonicTime renewedAt_{};
  MonotonicTime renewalBegan_{};  // A lease counts from the first attempt of its renewal.
  bool acquired_ = false, stopped_ = false;
};

class SteadyWorker {
 public:
  // It joins a group of its own, which has one partition, at once.
  SteadyWorker(Cluster& cluster, WorkerRoute& route, MemberId member);
  SteadyWorker(const SteadyWorker&) = delete;
  SteadyWorker& operator=(const SteadyWorker&) = delete;

  // Returns true if its work has begun and was never told to stop.
  bool holds() const;
  void stop() { stopped_ = true; }

 private:
  void ask();
  void hear(const WorkerState::Request& request, const WorkerRoute::Reply& reply);
  void advance();

  Cluster& cluster_;
  WorkerRoute& route_;
  const MemberId member_;
  WorkerState state_;
  std::uint64_t awaited_ = 0;  // The number of the open request, or 0.
  bool began_ = false, interrupted_ = false, stopped_ = false;
};

}  // namespace clusterkit::sim
