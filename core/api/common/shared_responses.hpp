// A cache for lists of services, which many clients request after one change. Each list is written once, and
// all responses share its bytes.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "cluster/model/state.hpp"
#include "http/common/message.hpp"

namespace clusterkit::http {

// An HTTP loop and its render thread share one object, which is thread-safe. No lock is held while a list is
// written. Beyond the budget, the least recently used bodies are dropped.
class SharedResponses {
 public:
  static constexpr std::size_t kBudget = 32 * 1024 * 1024;

  enum class Coding : std::uint8_t { Plain, Gzip };
  struct Subject {
    // Identifies everything that the body depends on besides the state. It names no caller: the route checks
    // access first, and the body must be the same for all who have access.
    std::string_view key;
    // The last change of a service that the body shows. The cache itself notices changes of nodes.
    LogIndex changedAt;
    Coding accepted = Coding::Plain;
  };

  explicit SharedResponses(std::size_t budget = kBudget) : budget_(budget) {}
  SharedResponses(const SharedResponses&) = delete;
  SharedResponses& operator=(const SharedResponses&) = delete;

  static Coding codingFor(const Request& request);

  // Returns a response with the JSON of `state`. Calls `write` unless the body of an equal state is cached.
  Response respond(const ClusterState& state, const Subject& subject,
                   const std::function<std::string()>& write);

  // Returns the response if the body of an equal state is cached.
  std::optional<Response> find(const ClusterState& state, const Subject& subject);

  std::size_t keptBytes() const {
    const std::lock_guard lock(mutex_);
    return keptBytes_;
  }

 private:
  struct Version {
    ClusterId cluster;
    LogIndex services, nodes;
    friend bool operator==(const Version&, const Version&) = default;
  };
  struct Entry {
    std::string key;
    Version version;
    Coding coding;
    std::weak_ptr<const std::string> body;
    // Null for a body of more than half the budget, which lives only as long as a response holds it.
    Bytes kept;

    std::size_t weight() const;
  };
  using Entries = std::list<Entry>;

  void keep(Entry entry);
  void drop(Entries::iterator entry);

  const std::size_t budget_;
  mutable std::mutex mutex_;  // guards the rest
  std::size_t keptBytes_ = 0;
  Entries entries_;  // the most recently used first
  std::unordered_map<std::string_view, Entries::iterator> byKey_;
};

}  // namespace clusterkit::http
