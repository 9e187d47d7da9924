// Atomic changes of several keys. Run a transaction with Client::transact (client.hpp).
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

// Builds a transaction of at most 128 conditions and 128 operations. It can be sent any number of times.
class Transaction {
 public:
  // All conditions must hold before the first operation.
  // with 0, the key must not exist
  Transaction& ifVersion(const std::string& key, std::uint64_t version);
  Transaction& ifExists(const std::string& key);
  Transaction& ifAbsent(const std::string& key);
  Transaction& ifHeld(const WriteFence& fence);  // the lock or grant must still be held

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
    std::uint64_t version = 0;         // set by put and get; 0 if get found no key
    std::uint64_t deleted = 0;         // how many values remove or removePrefix has deleted
    std::optional<std::string> bytes;  // set by get
  };

  bool applied = false;             // false if a condition on a key failed; nothing was changed
  std::size_t failedCondition = 0;  // the zero-based position of that condition
  LogIndex index;                   // the version of all values that were put
  std::vector<Operation> results;   // one per operation, in the same order
};

}  // namespace clusterkit
