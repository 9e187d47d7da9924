// The leader's part in the expiry of keys.
#pragma once

#include "controller/leases/value_expiry.hpp"

namespace clusterkit {

// LeaderExpiry makes a ValueExpiry propose the deletion of expired keys for as long as this object exists,
// which is one term. It runs on the node loop. All arguments of the constructor must outlive it.
class LeaderExpiry {
 public:
  LeaderExpiry(EventLoop& loop, Coordinator& coordinator, ValueExpiry& values)
      : values_(values), proposer_(loop, coordinator, values, 1) {
    values_.setProposer(&proposer_);
  }
  ~LeaderExpiry() { values_.setProposer(nullptr); }
  LeaderExpiry(const LeaderExpiry&) = delete;
  LeaderExpiry& operator=(const LeaderExpiry&) = delete;

 private:
  ValueExpiry& values_;
  ExpiryProposer proposer_;
};

}  // namespace clusterkit
