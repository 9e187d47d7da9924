// The options of the log. The plugin's entry reads them from the configuration, and checks their ranges.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace clusterkit::etcd {

struct LogSettings {
  // Every key begins with the prefix and a slash. The prefix has 1 to 256 bytes.
  std::string prefix = "/clusterkit";
  // A dead leader is replaced after this time, which is at least 1 s. With their default TTLs, workers and
  // lock holders can wait 4.6 s for a renewal.
  std::chrono::seconds lease{3};
  // A node writes a snapshot to its own store after this many entries or bytes of log. The leader uploads
  // one, and trims the engine's log, only when that log has also grown by the size of the engine's snapshot.
  std::uint64_t snapshotEntries = 10'000;
  std::uint64_t snapshotBytes = 64u << 20;
  std::uint64_t maxEntry = 4u << 20;  // In bytes, at most 32 MiB. A larger command is refused.
  // Proposals beyond this many bytes are refused until some are committed.
  std::uint64_t maxUncommitted = 64u << 20;
};

}  // namespace clusterkit::etcd
