// Data that all nodes share: feature flags, configuration and a counter. Each is one replicated value with a
// JSON object in it, and each change is a compare-and-set: what others change at the same time is not lost.
#pragma once

#include <Poco/JSON/Object.h>

#include <atomic>
#include <clusterkit/node.hpp>
#include <functional>
#include <map>
#include <mutex>
#include <string>

inline constexpr const char* kFlags = "feature_flags";
inline constexpr const char* kConfig = "app_config";
inline constexpr const char* kCounter = "global_counter";

// All functions are thread-safe. They throw NodeError if the cluster does not accept a write.
class SharedData {
 public:
  // Subscribes to the node's events. Construct it before the node is started; the node must outlive it.
  explicit SharedData(clusterkit::Node& node);
  ~SharedData() { node_.stop(); }  // The node's hooks use this object.
  SharedData(const SharedData&) = delete;
  SharedData& operator=(const SharedData&) = delete;

  // Writes the defaults that the cluster does not have yet. Every node may call it: the first write wins.
  void addDefaults();
  // These return the version of the value after the change.
  std::uint64_t setFlag(const std::string& name, bool on);
  std::uint64_t setConfig(const std::string& name, const Poco::Dynamic::Var& setting);
  // Adds 1 to the counter. The client `who` numbers its requests, so a request that it repeats after a lost
  // response is not counted again.
  std::uint64_t count(const std::string& who, std::uint64_t number);

  // Returns all three values, their versions, and the events that this node has received about them.
  std::string asJson() const;
  void stop() { stopping_ = true; }  // Makes the changes that wait for the cluster fail.

 private:
  struct LastEvent {
    std::uint64_t version = 0;
    double afterMs = 0;  // The event arrived this long after the leader accepted the change.
  };
  using Change = std::function<bool(Poco::JSON::Object&)>;  // It returns false if there is nothing to change.

  std::uint64_t update(const std::string& key, const Change& change);
  void follow(const clusterkit::DataChangedEvent& event);

  clusterkit::Node& node_;
  std::atomic<bool> stopping_{false};
  mutable std::mutex mutex_;
  std::map<std::string, LastEvent> lastEvents_;  // by key; guarded by mutex_
};
