// A model of etcd: keys, leases and watches in one place that outlives the nodes. It can be unreachable or
// full, deny access, and be restored from a backup. engine_link.hpp connects a node to it.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "log/engine.hpp"
#include "simulation/world/dice.hpp"
#include "support/simulated_loop.hpp"

namespace clusterkit::sim {

// Describes the network conditions between a node and the engine.
struct EngineWeather {
  Duration delayMin{100'000}, delayMax{1'000'000};
  Duration timeout{300'000'000};     // A call without a response ends as Unknown after this long.
  std::uint32_t refusedPercent = 0;  // This share of the calls ends as NotDone.
  std::uint32_t lostPercent = 0;  // This share of the requests is lost, and the same share of the responses.
  // This share of the requests takes effect after the call has ended as Unknown.
  std::uint32_t latePercent = 0;
  Duration lateMax{2'000'000'000};      // A late request takes effect at most this long after the timeout.
  std::uint32_t watchBreakPercent = 0;  // This share of the changes breaks a watch for a while.
};

class FakeEtcd {
 public:
  struct Value {
    std::string bytes;
    etcd::LeaseId lease = 0;
  };
  struct Lease {
    std::chrono::seconds ttl;
    MonotonicTime endsAt;
  };
  struct Data {
    std::map<std::string, Value> keys;
    std::map<etcd::LeaseId, Lease> leases;
  };
  struct Watch {
    MemberId member;
    etcd::KeyRange range;
    std::function<void(std::vector<etcd::Change>)> onChanges;
    std::optional<MonotonicTime> brokenUntil;
  };
  struct Calls {
    std::size_t reads = 0, writes = 0, renewals = 0;
  };

  FakeEtcd(Scheduler& scheduler, std::uint64_t seed);
  FakeEtcd(const FakeEtcd&) = delete;
  FakeEtcd& operator=(const FakeEtcd&) = delete;

  // These handle a request that has arrived.
  etcd::Response read(const std::vector<etcd::KeyRange>& ranges);
  etcd::Response write(const etcd::Transaction& transaction);
  etcd::Response grant(std::chrono::seconds ttl);
  etcd::Response renew(etcd::LeaseId lease);
  etcd::Response revoke(etcd::LeaseId lease);
  void watch(const std::shared_ptr<Watch>& watch);  // The watch lasts until its owner drops it.

  // Faults.
  EngineWeather weather;
  std::set<MemberId> cutOff;
  bool denies = false, silentWatches = false;
  // While the engine is away, no lease expires. Afterwards each lease has its full TTL again.
  void setAway(bool away);
  bool reaches(MemberId member) const { return !away_ && !cutOff.contains(member); }
  // Makes the engine full. With `applying`, it acts like etcd: it applies the next write, but reports Full.
  void fill(bool applying);
  void makeRoom() { state.full = appliesOneMore_ = false; }
  // Restores a backup into a new process, so requests in progress never take effect.
  void putBack(Data backup);
  std::uint64_t life() const { return life_; }
  std::uint64_t largestPut = UINT64_MAX;  // A larger value is NotDone, whatever `limits` says.

  const Data& data() const { return data_; }
  std::vector<etcd::Record> recordsIn(const etcd::KeyRange& range) const;
  Scheduler& scheduler() { return scheduler_; }
  Dice& dice() { return dice_; }

  etcd::EngineLimits limits;
  etcd::EngineState state;
  Calls calls;
  std::string misuse;  // This is the first rule of engine.hpp that a request has broken.
  std::function<void(const etcd::Transaction&)> onWritten;

 private:
  void tick();
  void check(const etcd::Transaction& transaction);
  void endLease(etcd::LeaseId lease);
  void notifyWatches(const std::vector<etcd::Change>& changes);

  Scheduler& scheduler_;
  Dice dice_;
  Data data_;
  etcd::LeaseId lastLease_ = 0;
  std::uint64_t life_ = 0;
  std::vector<std::weak_ptr<Watch>> watches_;
  bool away_ = false, appliesOneMore_ = false;
};

// Returns a response with this outcome, and a text if the outcome needs one.
etcd::Response responseOf(etcd::Outcome outcome);

}  // namespace clusterkit::sim
