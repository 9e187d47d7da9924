// Query parameters as Consul reads them: a flag counts by being there, and what is unknown is passed over. Everything else
// that is wrong is a RequestError. Pure.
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
  std::string text(std::string_view name) const;  // empty when it is not there
  std::vector<std::string> all(std::string_view name) const;
  std::optional<std::uint64_t> number(std::string_view name) const;
  // Also true without a value; "false" and "0" switch it off.
  bool flag(std::string_view name) const;

  // Whose state answers. Local: this node's own, which may be behind.
  enum class Consistency : std::uint8_t { Linearizable, Local };
  // `age`: of this node's state, for max_stale; none: not known.
  Consistency consistency(std::optional<Duration> age = {}) const;
  // A blocking query: the answer waits until the index of what it reads is higher than this one. 0: no wait.
  LogIndex waitBehind() const;
  Duration wait() const;

 private:
  const std::string* find(std::string_view name) const;
  std::vector<std::pair<std::string, std::string>> list_;
};

}  // namespace clusterkit::consul
