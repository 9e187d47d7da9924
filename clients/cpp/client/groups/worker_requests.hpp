// The requests of one run of a worker, and what their responses mean. Pure. One thread at a time.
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

class WorkerRequests {
 public:
  // Of releases, and of loads, in one request. With the longest names both fit into a body of 3 MiB.
  static constexpr std::size_t kMaxList = 4096;

  enum class Refusal : std::uint8_t {
    Outage,   // another node, or a later request, may succeed; the lease goes on
    Ended,    // this run has no lease; it may join later
    NoGroup,  // likewise, if the worker names partitions
    Lasting,  // somebody has to mend it
  };

  // `options.id` is not empty. The callbacks are not used.
  WorkerRequests(const std::string& group, const WorkerOptions& options, std::string run);

  NodeRequest renewal(const WorkerState::Request& request);
  NodeRequest leave() const;
  // Throws ClientError for a body that is none of a node.
  static WorkerState::Response parseResponse(const http::ClientAnswer& answer);
  static Refusal refusalOf(const http::ClientAnswer& answer, const ClientError& error);

  // A group can be resized while its workers run, so they name partitions only while the group may be missing.
  void groupExists() { namesPartitions_ = false; }
  bool groupIsMissing();  // true: the next request makes it, and the last one did not try

  void setLoad(const std::string& partition, double load) { loads_[partition] = load; }
  void forgetLoad(const std::string& partition) { loads_.erase(partition); }

  // After `failures` in a row, of which the last one was this.
  Duration pauseAfter(Refusal refusal, std::size_t failures, std::size_t nodes) const;

 private:
  Duration responseTimeout() const;
  void writeLoads(JsonText& json);

  const std::string path_, run_;
  const WorkerOptions options_;
  bool namesPartitions_;
  std::map<std::string, double> loads_;
  std::string lastLoad_;  // the next request goes on behind this partition
};

}  // namespace clusterkit
