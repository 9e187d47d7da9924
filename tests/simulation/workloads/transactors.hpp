// Simulates clients that send transactions on four keys to any node, in runs with the real leader duties.
// They retry with the same idempotency key if no response arrives, and sometimes after a response.
#pragma once

#include <string>
#include <vector>

#include "simulation/cluster.hpp"
#include "simulation/invariants/serializability.hpp"

namespace clusterkit::sim {

class Transactors {
 public:
  explicit Transactors(Cluster& cluster);
  Transactors(const Transactors&) = delete;
  Transactors& operator=(const Transactors&) = delete;

  // Does nothing without Plan::duties, and in half of the seeds that have them.
  void begin();
  void stop() { stopped_ = true; }
  void judge(const ClusterState& last) { judgeTransactions(transactions_, last, cluster_.verdict()); }

  std::size_t answered() const { return answered_; }

 private:
  struct Attempt {
    std::size_t transaction;
    std::optional<Idempotency> key;
    int number = 1;
  };

  void turn();
  std::string someKey();
  ValueCondition someCondition(const ClusterState& seen);
  ValueOperation someOperation();
  Transaction draw(const ClusterState& seen);
  void send(const Attempt& attempt);
  void take(const Attempt& attempt, const WriteResult& result);

  Cluster& cluster_;
  Dice dice_;
  std::vector<Transaction> transactions_;
  std::uint64_t clock_ = 0;  // numbers invocations and answers in their order
  std::size_t answered_ = 0;
  bool stopped_ = false;
};

}  // namespace clusterkit::sim
