// The result types that an embedded Node (node.hpp) and a Client (client.hpp) have in common.
#pragma once

#include <clusterkit/types.hpp>
#include <cstdint>
#include <string>
#include <vector>

namespace clusterkit {

// Says whether a failed write took effect: certainly not, or possibly.
enum class Applied { No, Unknown };

struct Partition {
  std::string id;  // "partition-0"
  std::uint32_t number = 0;
  std::string primary;                // node id; empty when nobody owns it
  std::vector<std::string> replicas;  // node ids
  Epoch epoch;                        // fencing token: rises with every change of owners
};

struct DataValue {
  std::string bytes;
  std::uint64_t version = 0;
};

// The result of a conditional write.
struct DataChange {
  bool applied = false;  // false: the value has another version, and nothing was changed
  // The key's current version. It is 0 if the write was not applied and the key does not exist.
  std::uint64_t version = 0;
};

// An item of a key listing. `size` is the length of the value in bytes.
struct DataEntry {
  std::string key;
  std::uint64_t version = 0;
  std::uint64_t size = 0;
};

}  // namespace clusterkit
