// Simulates application stores that follow the rules of clients/cpp/sharding, and their clients, on the real
// coordinator and leader duties. The stores must lose no acknowledged write.
#pragma once

#include <map>
#include <memory>

#include "clients/cpp/sharding/store_clients.hpp"
#include "simulation/workloads/power_cut.hpp"

namespace clusterkit::sim {

class Stores final : public DurableApplication, private StoreSurroundings {
 public:
  // Does nothing without Plan::stores.
  explicit Stores(Cluster& cluster);

  void begin() { clientTurn(); }
  void stop() { stopped_ = true; }
  // Reads each key once. isIdle() is true when all these reads have a response.
  void lastRound();
  bool isIdle() const { return clients_.readsServed() >= wanted_; }
  // Reports to `verdict` if a history is not linearizable.
  void judge(Verdict& verdict) const;

  // DurableApplication
  void powerOff() override;
  void powerOn(MemberId member) override { stores_.at(member).hasPower = true; }
  bool serves(PartitionId partition) override;

 private:
  struct Beside {
    std::unique_ptr<SimulatedStore> store;
    std::uint64_t boot = 0;  // of the node's run that the store belongs to
    bool hasPower = true;
  };

  // StoreSurroundings
  Scheduler& scheduler() override { return cluster_.scheduler(); }
  Duration delay() override { return dice_.between(Duration(100'000), Duration(5'000'000)); }
  bool arrives(MemberId from, MemberId to) override;
  SimulatedStore* storeOf(MemberId member) override;
  void propose(MemberId from, StoreReport report, StorePorts::Done onDone) override;
  void catchUp(MemberId from, StorePorts::Done onDone) override;
  void heartbeat(MemberId from, std::uint64_t run) override;

  void look();
  void hear(SimNode& node);
  void clientTurn();
  void askAll();
  void complete(MemberId member, std::shared_ptr<StorePorts::Done> onDone, bool done);

  Cluster& cluster_;
  Dice dice_;
  std::map<MemberId, Beside> stores_;
  std::map<std::pair<PartitionId, Epoch>, MemberId> primaries_;  // that anybody has heard of
  StoreClients clients_;
  std::map<PartitionId, std::vector<std::string>> probes_;  // serves() has written these keys.
  std::uint64_t lastProbe_ = 0;
  std::uint64_t wanted_ = 0;
  bool stopped_ = false;
};

}  // namespace clusterkit::sim
