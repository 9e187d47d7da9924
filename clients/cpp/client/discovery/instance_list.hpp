// The instances of a watched service, as a series of immutable lists.
#pragma once

#include <atomic>
#include <clusterkit/service_watch.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace clusterkit {

// The key is an instance's node and ID. An empty value means that the instance is removed.
using InstanceChanges = std::map<std::pair<std::string, std::string>, std::optional<Service>>;

// Returns true if both lists are null, or have equal instances.
bool haveSameContent(const ServiceWatch::List& a, const ServiceWatch::List& b);

// InstanceList makes each new list in the memory of the list before the newest one, if nobody has that any
// more. A change then costs no copy of the other instances. The class does no I/O, and one thread uses it.
// Any thread may keep and release its lists, also after its destruction.
class InstanceList {
 public:
  // The first list is empty.
  InstanceList();

  // Returns the newest list, which is sorted by node and then by ID. It is a new one only if the content has
  // changed.
  const ServiceWatch::List& newest() const { return newest_; }
  // Replaces all instances.
  void replace(InstanceChanges all);
  // Adds, replaces and removes instances. A change may repeat the present state.
  void apply(InstanceChanges changes);

 private:
  struct Storage {
    std::vector<Service> instances;
    std::atomic<bool> inUse = false;  // This is true while a list refers to the instances.
  };
  void publish(std::shared_ptr<Storage> storage);

  ServiceWatch::List newest_;
  // The previous storage may be null. It lacks `missed_` to equal the current one.
  std::shared_ptr<Storage> current_, previous_;
  InstanceChanges missed_;
};

}  // namespace clusterkit
