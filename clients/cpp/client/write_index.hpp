// The log index that accompanies a write with an idempotency key. A cluster that may have forgotten keys
// since that index refuses the write instead of applying it again. The first attempt needs the index too,
// because a paused node or a proxy may deliver it long after a retry has succeeded.
#pragma once

#include <cstddef>

#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/connections.hpp"

namespace clusterkit {

// WriteIndex belongs to one request, and must not outlive `connections` and `attempts`. It sends nothing, and
// one thread uses it. It leaves a request without an idempotency key alone.
class WriteIndex {
 public:
  WriteIndex(const NodeRequest& request, const Connections& connections, const Attempts& attempts);

  // Returns true if the client knows no recent index, and should read one before it sends the write.
  bool needsProbe() const;
  // Records that the read for needsProbe() was refused. After one refusal per address, needsProbe() returns
  // false, because a proxy may not forward that read.
  void probeRefused() { --probesLeft_; }
  // Adds the index to the next attempt. It no longer changes once an attempt may have been applied.
  void addTo(NodeRequest& request);
  // Returns true if the write was refused only for its old index, and may be sent again with a newer one.
  bool renewsAfter(const http::ClientAnswer& response);

 private:
  const http::ClusterMemory& memory_;
  const Attempts& attempts_;
  const bool hasKey_;
  std::size_t probesLeft_;
  int renewalsLeft_ = 3;
  MonotonicTime sentAt_{};
  LogIndex index_ = LogIndex(1);  // No write is older than the first entry.
};

}  // namespace clusterkit
