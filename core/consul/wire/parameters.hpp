// Parses query parameters as Consul does: a flag is set by being present, and unknown parameters are ignored.
// Any other invalid input throws RequestError.
#pragma once

#include <clusterkit/types.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace clusterkit::consul {

class Parameters {
 public:
  explicit Parameters(std::string_view encoded);

  bool has(std::string_view name) const { return find(name) != nullptr; }
  std::string text(std::string_view name) const;  // empty if it is absent
  std::vector<std::string> all(std::string_view name) const;
  std::optional<std::uint64_t> number(std::string_view name) const;
  // Returns true if the parameter is present, even without a value, unless it is "false" or "0".
  bool flag(std::string_view name) const;

  // Local reads use this node's own state, which may lag.
  enum class Consistency : std::uint8_t { Linearizable, Local };
  // Returns the requested consistency. `age` is the age of this node's state, if known, and is compared with
  // max_stale.
  Consistency consistency(std::optional<Duration> age = {}) const;
  // Returns the index of a blocking query, which waits until its data has a higher one. 0 means no wait.
  LogIndex waitBehind() const;
  // Returns the timeout of a blocking query, with Consul's default and maximum.
  Duration wait() const;

 private:
  const std::string* find(std::string_view name) const;
  std::vector<std::pair<std::string, std::string>> list_;
};

}  // namespace clusterkit::consul
