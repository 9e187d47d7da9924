// Several changes of values that happen together or not at all: Client::transact of client.hpp.
//
//   const auto result = client.transact(clusterkit::Transaction()
//                                           .ifVersion("from", from->version)
//                                           .ifVersion("to", to->version)
//                                           .put("from", "90")
//                                           .put("to", "110"));
//   if (!result.applied) readBothAgain();
#pragma once

#include <clusterkit/answers.hpp>
#include <clusterkit/types.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit {

struct WriteFence;

// At most 128 conditions and 128 operations. It can be sent any number of times.
class Transaction {
 public:
  // All conditions must hold before the first operation.
  Transaction& ifVersion(const std::string& key, std::uint64_t version);  // 0: there is no value
  Transaction& ifExists(const std::string& key);
  Transaction& ifAbsent(const std::string& key);
  Transaction& ifHeld(const WriteFence& fence);  // of a lock or a grant

  // Operations run in this order, and each sees the ones before it.
  Transaction& put(const std::string& key, const std::string& bytes, std::optional<Duration> ttl = {});
  Transaction& remove(const std::string& key);
  Transaction& removePrefix(const std::string& prefix);
  Transaction& get(const std::string& key);

  std::string json() const;  // the body of POST /v1/kv

 private:
  std::vector<std::string> conditions_, operations_;  // JSON objects
};

struct TransactionResult {
  struct Operation {
    std::uint64_t version = 0;         // of put and get; 0: get has found no value
    std::uint64_t deleted = 0;         // how many values remove or removePrefix has deleted
    std::optional<std::string> bytes;  // of get
  };

  bool applied = false;             // false: a condition on a value has failed, and nothing was changed
  std::size_t failedCondition = 0;  // then its place among the conditions, from 0
  LogIndex index;                   // the version of all values that were put
  std::vector<Operation> results;   // in their order
};

}  // namespace clusterkit
