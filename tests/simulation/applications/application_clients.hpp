// Simulates the clients of the sharded servers. They confirm each write's epoch with the cluster or, if the
// servers are fenced, use a cached lookup until a server refuses it.
#pragma once

#include "simulation/applications/servers.hpp"

namespace clusterkit::sim {

// ApplicationClients also checks the invariant FencedReadsAreCurrent. The cluster and the servers must
// outlive it.
class ApplicationClients {
 public:
  ApplicationClients(Cluster& cluster, Servers& servers)
      : cluster_(cluster), servers_(servers), dice_(cluster.plan().seed ^ 0x77726974u) {}

  // Sends requests until the run ends.
  void begin();
  void slowDown() { pause_ = std::chrono::seconds(1); }
  void speedUp() { pause_ = std::chrono::milliseconds(200); }
  std::size_t acknowledged() const { return acknowledged_; }

 private:
  struct Request {
    PartitionId partition;
    Epoch epoch;    // This is the map's epoch for fenced servers, and otherwise the partition's.
    Owners owners;  // These have yet to get the request.
    std::uint64_t losses = 0;
    std::map<MemberId, std::uint64_t> connections = {};  // They lead to these starts of the servers.
    std::uint64_t client = 0;
    std::uint64_t key = 0;    // It is 0 for a read.
    WrittenKeys unread = {};  // A read must find these.
    bool hasBegun = false;
  };

  SimNode* anyNode();
  void lookUp(SimNode& node, std::uint64_t client, PartitionId partition);
  void sendFenced(Request request);
  void proceed(Request begun);
  bool deliver(Request& request, MemberId owner);
  void confirm(Request request);
  void succeed(const Request& request);

  Cluster& cluster_;
  Servers& servers_;
  Dice dice_;
  Duration pause_ = std::chrono::milliseconds(100);
  std::map<std::pair<std::uint64_t, PartitionId>, Request> routes_;
  std::uint64_t keys_ = 0;
  std::size_t acknowledged_ = 0;
};

}  // namespace clusterkit::sim
