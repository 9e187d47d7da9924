// Selects the events of a sink by their service or key. It is the meaning of the sink's key `subjects`.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit {

struct ClusterEvent;

// SubjectFilter is a list of items, each `service:NAME` or `key:PREFIX`. Service items narrow service_change.
// Key items narrow value_change and session_change. Every other event passes. It is a plain value.
class SubjectFilter {
 public:
  // Adds an item as the configuration spells it. Returns false, and adds nothing, if `item` has another form.
  bool add(std::string_view item);
  // Returns the items in the form that add() takes.
  std::vector<std::string> items() const;

  // Returns the event types that the service items narrow, or that the key items narrow. The result is empty
  // without such items.
  std::vector<std::string> serviceTypes() const;
  std::vector<std::string> keyTypes() const;
  // Returns false if all events of this type pass, so that the caller need not decode one.
  bool narrows(std::string_view type) const;
  bool passes(const ClusterEvent& event) const;
  // Returns passes() as a function with its own copy of the filter, or an empty one if every event passes.
  std::function<bool(const ClusterEvent&)> asTest() const;

 private:
  bool hasPrefixOf(std::string_view key) const;

  std::set<std::string, std::less<>> services_;
  std::vector<std::string> keyPrefixes_;
};

}  // namespace clusterkit
