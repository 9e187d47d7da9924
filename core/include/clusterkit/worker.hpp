// A worker of a group. The cluster distributes the group's partitions, and grants each to one worker.
//
//   clusterkit::Worker worker({"10.0.0.1:8080", "10.0.0.2:8080"}, "mail",
//                             {.partitions = 16,
//                              .gained = [&](const clusterkit::Grant& grant) { start(grant.partition); },
//                              .lost = [&](const clusterkit::Grant& grant) { stop(grant.partition); }});
//
// A process that is paused for a long time may write after it has lost a partition. Write with
// Grant::fence(), or pass the epoch to the protected resource, which must reject an epoch lower than the
// highest it has seen.
#pragma once

#include <chrono>
#include <clusterkit/client.hpp>
#include <clusterkit/types.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace clusterkit {

class GrantLease;

// This worker's right to work on one partition. Any thread may use a Grant, and a copy may outlive the
// Worker. The child of a fork() sees no renewals, so there its functions throw ClientError with the
// code "forked"; only fence() works.
struct Grant {
  std::string group;
  std::string partition;  // "partition-7", or the name of a task
  Epoch epoch;            // every later grant of the partition has a higher one
  std::shared_ptr<GrantLease> lease = {};
  // Keys are hashed with this count. When the group's count changes, all grants are lost and gained again. It
  // is 0 in a group of tasks, and if the node is too old to report it.
  std::uint32_t partitionCount = 0;

  // Returns false as soon as the work must stop, and always after that. Reads the clock, and sends no
  // request.
  bool held() const;
  // Returns the time before which no other worker can hold the partition, unless `lost` has returned. Each
  // renewal extends it.
  MonotonicTime heldUntil() const;
  // Gives the partition back as failed. `lost` follows, and then another worker gets the partition. Operators
  // see `reason`. Does nothing unless held() is true.
  void fail(const std::string& reason) const;
  // Restarts WorkerOptions::progressTimeout. It sends no request.
  void progress() const;
  // Returns the fence for Client::setDataFenced. It is valid until `lost` returns or the lease expires.
  WriteFence fence() const { return {group, partition, epoch.value}; }
};

struct WorkerOptions {
  // If the group does not exist, it is created with this many partitions. With 0 the group must exist, and
  // may be a group of tasks. With 0 the work must also take the count from Grant::partitionCount, because the
  // worker follows when the partitions are multiplied. Otherwise, new partitions stay with their parents
  // until the worker is restarted with the new count.
  std::uint32_t partitions = 0;
  std::string id = {};                      // if empty, an id is generated that begins with the host name
  Duration ttl = std::chrono::seconds(10);  // lease duration: 1s to the group's max_ttl
  std::uint32_t weight = 1;
  std::string address = {}, zone = {};  // shown to routers: a "host:port", and any text

  // The callbacks of one partition run sequentially. Those of different partitions run concurrently, on as
  // many threads as needed, and never delay a lease renewal.
  //
  // Starts the work, or performs it while Grant::held() is true. If it throws, `lost` is called, and `gained`
  // is retried with increasing backoff. The fourth exception in a row fails the grant.
  std::function<void(const Grant&)> gained = {};
  // Stops the work. The partition is released when the callback returns or throws. If the lease cannot be
  // renewed, the callback has 20 % of the TTL to finish.
  std::function<void(const Grant&)> lost = {};
  // Called once with the reason when the worker has no lease or is refused, and for each exception of a
  // callback (code "callback_failed"). The worker keeps retrying. If unset, errors are written to standard
  // error.
  std::function<void(const ClientError&)> onError = {};

  // The worker gets at most this many partitions; 0 means no limit.
  std::uint32_t maxPartitions = 0;
  // A grant fails when Grant::progress() has not been called for this long; 0 means never.
  Duration progressTimeout{};
};

// Worker is thread-safe. After a fork(), the worker belongs to the parent. In the child, leave() and the
// destructor do nothing, and grants() and setLoad() throw ClientError with the code "forked".
class Worker {
 public:
  // Joins the group. Throws ClientError if the cluster refuses, or does not respond within `client.timeout`.
  // If another process is using the id, the constructor returns and the worker joins later. Callbacks may
  // start before the constructor returns.
  Worker(std::vector<std::string> addresses, std::string group, WorkerOptions options,
         ClientOptions client = {});
  ~Worker();  // leaves the group; must not run in a callback
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  // Leaves the group gracefully and permanently. Returns when all `lost` callbacks have returned and the
  // cluster has been informed. If no node responds, the error goes to onError, and the partitions move when
  // the lease expires. Inside a callback, this function only starts the leave.
  void leave();

  const std::string& id() const;
  std::vector<Grant> grants() const;  // returns the held grants, sorted by partition
  // Sets the partition's load, in any unit that all workers of the group share. Throws ClientError unless it
  // is between 0 and 1e18. The load is reported until the next call, and applies only while the partition is
  // held.
  void setLoad(const std::string& partition, double load);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
