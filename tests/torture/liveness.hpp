// Checks the two liveness invariants for one node and one lasting fault. The functions are pure, and all
// times come from the machine's monotonic clock.
//
// 1. A node of the healthy majority serves every kind of request within kServeBound, and its clients keep
//    their leases.
// 2. A node that has not served writes or linearizable reads for kReadyBound is not ready.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

namespace clusterkit::test {

using Moment = std::chrono::steady_clock::time_point;

inline constexpr std::chrono::seconds kServeBound{10}, kReadyBound{5}, kProbeTimeout{5};
inline constexpr const char *kWriteProbe = "write", *kReadProbe = "linearizable read";

// What the clients of one node have observed. Every list is in the order of time.
struct NodeHistory {
  std::map<std::string, std::vector<Moment>> served;  // when requests succeeded, by their kind
  std::vector<Moment> ready;  // when requests were sent to which /readyz responded with 200
  std::multimap<Moment, std::string> lostLeases;  // when the cluster reported the loss, and of which lease
};

struct FaultPeriod {
  Moment begin, end;
};

// Both return one line per violation. The history must extend past the fault until the node serves again.
std::vector<std::string> violationsOfService(const NodeHistory& history, FaultPeriod fault);
std::vector<std::string> violationsOfReadiness(const NodeHistory& history, FaultPeriod fault);

// Returns the longest time within the fault in which some kind of request did not succeed.
std::chrono::milliseconds longestOutage(const NodeHistory& history, FaultPeriod fault);

}  // namespace clusterkit::test
