// Finds the worker of a key without a request. A thread follows the map of the group.
//
//   clusterkit::GroupRouter router({"10.0.0.1:8080", "10.0.0.2:8080"}, "mail");
//   if (const auto owner = router.owner("user:123")) sendTo(owner->address);
//
// The map can be a moment old, so a worker must refuse a key whose partition it does not hold.
#pragma once

#include <clusterkit/client.hpp>
#include <clusterkit/types.hpp>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit {

struct GroupOwner {
  std::string partition;
  Epoch epoch;
  std::string worker;         // its id
  std::string address, zone;  // as the worker has named them
};

// Thread-safe. While no node responds, it goes by the last map. In the child of a fork() the first call reads a map
// anew, and may throw ClientError as the constructor does.
class GroupRouter {
 public:
  // Reads the first map. Throws ClientError. A group that does not exist yet has no owners, and problem() says so.
  GroupRouter(std::vector<std::string> addresses, std::string group, ClientOptions client = {});
  ~GroupRouter();
  GroupRouter(const GroupRouter&) = delete;
  GroupRouter& operator=(const GroupRouter&) = delete;

  // In a group of tasks, the key is the name of a task. Nothing: nobody has held its partition within `wait`.
  std::optional<GroupOwner> owner(std::string_view key, Duration wait = {}) const;
  // Nothing: there is no such group or task.
  std::optional<std::string> partitionOf(std::string_view key) const;
  // Why the last request has brought no map, such as "not_found", "unreachable" or "forbidden".
  std::optional<ClientError> problem() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
