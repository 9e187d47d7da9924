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
  // Before the node is started: the data follow its events.
  explicit SharedData(clusterkit::Node& node);
  ~SharedData() { node_.stop(); }  // its hooks use this object
  SharedData(const SharedData&) = delete;
  SharedData& operator=(const SharedData&) = delete;

  // Writes what the cluster does not have yet. Every node may do so: the first one wins.
  void addDefaults();
  // These return the version of the value after the change.
  std::uint64_t setFlag(const std::string& name, bool on);
  std::uint64_t setConfig(const std::string& name, const Poco::Dynamic::Var& setting);
  // Counts one more. `who` numbers its own requests: one that it repeats, because it got no answer, is not
  // counted again.
  std::uint64_t count(const std::string& who, std::uint64_t number);

  // All three values, their versions, and what this node was told of them.
  std::string asJson() const;
  void stop() { stopping_ = true; }  // changes that wait for the cluster give up

 private:
  struct Told {
    std::uint64_t version = 0;
    double afterMs = 0;  // since the leader took the change
  };
  using Change = std::function<bool(Poco::JSON::Object&)>;  // false: there is nothing to change

  std::uint64_t update(const std::string& key, const Change& change);
  void follow(const clusterkit::DataChangedEvent& event);

  clusterkit::Node& node_;
  std::atomic<bool> stopping_{false};
  mutable std::mutex mutex_;
  std::map<std::string, Told> told_;  // by key; guarded by mutex_
};
