// The options of the log. The plugin's entry reads them from the configuration, and checks their ranges.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace clusterkit::etcd {

struct LogSettings {
  std::string prefix = "/clusterkit";  // every key begins with it and a slash; not empty, at most 256 bytes
  std::chrono::seconds lease{5};       // at least 1 s; a dead leader is replaced after it
  // A node takes a snapshot into its own store after so many entries or bytes of log. The leader uploads one,
  // and trims the engine's log, only when that log has also grown by the size of the snapshot there.
  std::uint64_t snapshotEntries = 10'000;
  std::uint64_t snapshotBytes = 64u << 20;
  std::uint64_t maxEntry = 4u << 20;         // a larger command is refused; at most 32 MiB
  std::uint64_t maxUncommitted = 64u << 20;  // proposals beyond this are refused until some are committed
};

}  // namespace clusterkit::etcd
