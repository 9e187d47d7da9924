// The values of a key or a prefix, and then each change, whichever node dies meanwhile.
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
    Reset,    // forget all values: comes first, and again whenever the cluster cannot tell each change
    Present,  // a value that is there
    Synced,   // now you have all values
    Set,
    Deleted,
  };

  Kind kind = Kind::Reset;
  std::string key, bytes;
  std::uint64_t version = 0;
  bool expired = false;  // deleted because its ttl was over

  // Keeps a copy of the watched values, by key.
  void applyTo(std::map<std::string, std::string>& values) const;
};

// One thread at a time, but for stop(). In the child of a fork() it goes on where the parent was.
class Watch {
 public:
  // Both ask for the first values. They throw ClientError.
  static Watch ofKey(const std::vector<std::string>& addresses, const std::string& key,
                     const ClientOptions& client = {});
  static Watch ofPrefix(const std::vector<std::string>& addresses, const std::string& prefix,
                        const ClientOptions& client = {});
  ~Watch();
  Watch(Watch&& other) noexcept;
  Watch& operator=(Watch&& other) noexcept;

  // Nothing: none came within `wait`. Throws ClientError when no node answered; the next call goes on where this one was.
  std::optional<WatchedChange> next(Duration wait);
  // Ends next() at once, now and from now on: it returns nothing. [any]
  void stop();

 private:
  struct Parts;
  explicit Watch(std::unique_ptr<Parts> parts);
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
