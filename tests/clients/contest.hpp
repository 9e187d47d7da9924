// One election with a candidate and an observer in every language, and the invariants that it must keep.
//
// Each candidate behaves as a service would: it campaigns, leads until it loses, resigns, and campaigns
// again. A busy machine may therefore cost a term without failing a test. Only the test's thread uses a
// Contest, and nothing advances between its calls. A violated invariant fails the running test.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "clients/driver_process.hpp"

namespace clusterkit::test {

class Contest {
 public:
  explicit Contest(const std::vector<std::string>& addresses);
  ~Contest();

  // Advances the election, and returns the leader's fencing number, or 0 if no candidate leads.
  std::uint64_t leader();
  // Advances the election, and returns whether a candidate leads and every observer knows it.
  bool isSettled();

 private:
  struct Member {
    std::string language;
    std::unique_ptr<DriverProcess> candidate, observer;
    std::string value{};      // This differs for each campaign.
    std::uint64_t fence = 0;  // This is 0 while it campaigns.
    std::uint64_t observed = 0, highestObserved = 0;
    std::string observedValue{};
  };

  void campaign(Member& member);
  void collectVictory(Member& member);
  void collectObservations(Member& member);

  std::vector<Member> members_;
  std::map<std::uint64_t, std::string> terms_;  // This has the value of each fencing number that was won.
  int campaigns_ = 0;
};

}  // namespace clusterkit::test
