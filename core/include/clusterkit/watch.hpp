// Watches a key or a prefix. A watch returns the current values and then every change, even if nodes fail.
//
//   auto watch = clusterkit::Watch::ofPrefix({"10.0.0.1:8080", "10.0.0.2:8080"}, "config/");
//   std::map<std::string, std::string> config;
//   while (const auto change = watch.next(std::chrono::hours(1))) change->applyTo(config);
#pragma once

#include <clusterkit/client.hpp>
#include <clusterkit/types.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit {

struct WatchedChange {
  enum class Kind : std::uint8_t {
    // Discard all cached values. This comes first, and again whenever the cluster cannot replay every change.
    Reset,
    Present,  // an existing key, as part of the initial listing
    Synced,   // the listing is complete
    Set,
    Deleted,
  };

  Kind kind = Kind::Reset;
  std::string key, bytes;
  std::uint64_t version = 0;
  bool expired = false;  // the key was deleted because its TTL expired
  // This is set on Synced and on the last change of each transaction, and empty otherwise. When it is set,
  // the changes so far add up to a state that the cluster has had, and a new Watch can resume from here.
  std::string cursor = {};

  // Applies this change to `values`, the caller's copy of the watched keys.
  void applyTo(std::map<std::string, std::string>& values) const;
};

// Only one thread may use a Watch at a time. Any thread may call stop(). In the child of a fork(), the watch
// continues from the parent's position.
class Watch {
 public:
  // Both functions request the initial values, and throw ClientError if that fails. With the
  // `cursor` of a change from a watch of the same keys, the watch continues after that change instead, or
  // begins with Reset if the cluster no longer has the changes since.
  static Watch ofKey(const std::vector<std::string>& addresses, const std::string& key,
                     const ClientOptions& client = {}, const std::string& cursor = {});
  static Watch ofPrefix(const std::vector<std::string>& addresses, const std::string& prefix,
                        const ClientOptions& client = {}, const std::string& cursor = {});
  ~Watch();
  Watch(Watch&& other) noexcept;
  Watch& operator=(Watch&& other) noexcept;

  // Returns the next change, or nullopt if none arrives within `wait`. Throws ClientError if no node
  // responds. The next call then resumes at the same position.
  std::optional<WatchedChange> next(Duration wait);
  // Makes the current and all later calls of next() return nullopt immediately. Any thread may call it.
  void stop();

 private:
  struct Parts;
  explicit Watch(std::unique_ptr<Parts> parts);
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
