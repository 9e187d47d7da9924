// Finds the worker that owns a key, without a request. A background thread keeps the group's map current.
//
//   clusterkit::GroupRouter router({"10.0.0.1:8080", "10.0.0.2:8080"}, "mail");
//   if (const auto owner = router.owner("user:123")) sendTo(owner->address);
//
// The map can be slightly stale, so a worker must reject a key whose partition it does not hold.
#pragma once

#include <clusterkit/client.hpp>
#include <clusterkit/types.hpp>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit {

// The worker that holds a partition, and the epoch of its grant.
struct GroupOwner {
  std::string partition;
  Epoch epoch;
  std::string worker;         // its id
  std::string address, zone;  // as set in WorkerOptions
};

// GroupRouter is thread-safe. While no node responds, it uses the last known map. In the child of a fork(),
// the first call fetches the map again, and may throw ClientError as the constructor does.
class GroupRouter {
 public:
  // Fetches the first map, and throws ClientError if that fails. A group that does not exist yet is not an
  // error: it has no owners, and problem() reports it.
  GroupRouter(std::vector<std::string> addresses, std::string group, ClientOptions client = {});
  ~GroupRouter();
  GroupRouter(const GroupRouter&) = delete;
  GroupRouter& operator=(const GroupRouter&) = delete;

  // Returns the owner of the key's partition, or nullopt if no worker holds the partition within `wait`. In a
  // group of tasks, the key is a task's name.
  std::optional<GroupOwner> owner(std::string_view key, Duration wait = {}) const;
  // Returns the name of the key's partition, or nullopt if the group or task does not exist.
  std::optional<std::string> partitionOf(std::string_view key) const;
  // Returns the error if the last request for the map failed, such as "not_found", "unreachable" or
  // "forbidden".
  std::optional<ClientError> problem() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
