// The HTTP requests of a worker.
#pragma once

#include <clusterkit/worker.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "base/json_text.hpp"
#include "clients/cpp/client/connections.hpp"
#include "clients/cpp/client/worker_state.hpp"

namespace clusterkit {

// WorkerRequests builds the requests of one run of a worker, and interprets their responses. It does no I/O,
// and is not thread-safe.
class WorkerRequests {
 public:
  // One request has at most this many releases of tasks, and this many loads. Even with the longest names,
  // both fit into a body of 3 MiB.
  static constexpr std::size_t kMaxList = 4096;

  enum class Refusal : std::uint8_t {
    Outage,         // Another node or a later request may succeed. The lease continues.
    Ended,          // This run has no lease, but may join later.
    NoGroup,        // The group is missing. The run may join later if it names a partition count.
    NeedsOperator,  // An operator has to fix the cause.
  };

  // `options.id` must not be empty. The callbacks are not used.
  WorkerRequests(const std::string& group, const WorkerOptions& options, std::string run);

  NodeRequest renewal(const WorkerState::Request& request);
  NodeRequest leave() const;
  // Throws ClientError if the body is not a node's response.
  static WorkerState::Response parseResponse(const http::ClientAnswer& response);
  static Refusal refusalOf(const http::ClientAnswer& response, const ClientError& error);

  // Stops naming the partition count in requests. A group can be resized while its workers run, so they name
  // the count only while the group may be missing.
  void groupExists() { namesPartitions_ = false; }
  // Names the partition count again. Returns true if the next request will therefore create the group, and
  // the last one did not try to.
  bool groupIsMissing();

  void setRun(const std::string& run) { run_ = run; }
  void setLoad(const std::string& partition, double load) { loads_[partition] = load; }
  void forgetLoad(const std::string& partition) { loads_.erase(partition); }

  // Returns the pause after `failures` consecutive failures, of which `refusal` was the last.
  Duration pauseAfter(Refusal refusal, std::size_t failures, std::size_t nodes) const;

 private:
  Duration responseTimeout() const;
  void writeLoads(JsonText& json);

  const std::string path_;
  std::string run_;
  const WorkerOptions options_;
  const std::uint32_t maxPartitions_;
  bool namesPartitions_;
  std::map<std::string, double> loads_;
  // The loads of the next request begin after this partition.
  std::string lastLoad_;
};

}  // namespace clusterkit
