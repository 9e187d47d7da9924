// Clients that count with StoreRules::update(). A counter is the list of its increments, each with a number
// of its own, so the final value shows exactly which of them took effect, and in which order.
#pragma once

#include <string>
#include <vector>

#include "clients/cpp/sharding/simulated_store.hpp"

namespace clusterkit {

class StoreCounters {
 public:
  explicit StoreCounters(StoreSurroundings& around) : around_(around) {}

  // Asks the store of `member`, and follows its redirects.
  void increment(const std::string& key, MemberId member, Duration timeout, int redirects = 3);
  // Compares all responses with the counter's final value. Returns the violation, or an empty string.
  std::string check(const std::string& key, const std::string& finalValue) const;
  std::size_t countOf(StoreResult::Code code) const;

 private:
  struct Increment {
    std::string key;
    StoreResult::Code code = StoreResult::Code::Unknown;
    std::string result = {};
    int calls = 0;  // The store has called the function this often.
  };

  StoreSurroundings& around_;
  std::vector<Increment> increments_;
};

}  // namespace clusterkit
