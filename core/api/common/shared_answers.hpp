// Lists of services that many clients ask for after one change: each is written once, and all responses share its bytes.
// An HTTP loop and its render thread share one object. No lock is held while a list is written.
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

class SharedAnswers {
 public:
  static constexpr std::size_t kBudget = 32 * 1024 * 1024;
  static constexpr std::size_t kGzipFrom = 4 * 1024;

  enum class Coding : std::uint8_t { Plain, Gzip };
  struct Subject {
    // All that the body depends on beside the state. It names no caller: the route checks the access before, and
    // the body must be the same for all who have it.
    std::string_view key;
    LogIndex changedAt;  // the last change of a service that the body shows; nodes are looked after here
    Coding accepted = Coding::Plain;
  };

  explicit SharedAnswers(std::size_t budget = kBudget) : budget_(budget) {}
  SharedAnswers(const SharedAnswers&) = delete;
  SharedAnswers& operator=(const SharedAnswers&) = delete;

  // The JSON that `write` returns for `state`. It is called unless the body of an equal state is still here.
  Response respond(const ClusterState& state, const Subject& subject,
                   const std::function<std::string()>& write);

  // Returns the response if the body of an equal state is still here.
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
    Bytes kept;  // null for a body of more than half the budget, which lives only while a response has it

    std::size_t weight() const;
  };
  using Entries = std::list<Entry>;

  void keep(Entry entry);
  void drop(Entries::iterator entry);

  const std::size_t budget_;
  mutable std::mutex mutex_;  // guards the rest
  std::size_t keptBytes_ = 0;
  Entries entries_;  // the one that was used last comes first
  std::unordered_map<std::string_view, Entries::iterator> byKey_;
};

}  // namespace clusterkit::http
