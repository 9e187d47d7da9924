// A worker of a group: the cluster spreads the group's partitions over all its workers, each on exactly one.
//
//   clusterkit::Worker worker({"10.0.0.1:8080", "10.0.0.2:8080"}, "mail",
//                             {.partitions = 16,
//                              .gained = [&](const clusterkit::Grant& grant) { start(grant.partition); },
//                              .lost = [&](const clusterkit::Grant& grant) { stop(grant.partition); }});
//
// A program that stands still for long may write after it has lost a partition. So write with Grant::fence(), or show
// the epoch to whatever is written to, and have it refuse a lower one than it has seen.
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

// One partition for this worker. Any thread; a copy may outlive the worker. The child of a fork() hears of no renewal, so
// there held() and heldUntil() throw ClientError with the code "forked". fence() works.
struct Grant {
  std::string group;
  std::string partition;  // "partition-7", or the name of a task
  Epoch epoch;            // every later grant of the partition has a higher one
  std::shared_ptr<GrantLease> lease = {};

  // False as soon as the work has to end, and then for good. It asks nobody, and reads the clock.
  bool held() const;
  // No other worker has the partition before, unless `lost` has returned. Later after each renewal.
  MonotonicTime heldUntil() const;
  // For Client::setDataFenced. It counts until `lost` has returned, or the lease is over.
  WriteFence fence() const { return {group, partition, epoch.value}; }
};

struct WorkerOptions {
  std::uint32_t partitions =
      0;                // makes the group if there is none; 0: the group must exist, and may have tasks
  std::string id = {};  // empty: a new one, which begins with the name of the host
  Duration ttl = std::chrono::seconds(10);  // 1s to the group's max_ttl
  std::uint32_t weight = 1;
  std::string address = {}, zone = {};  // for routers: "host:port", and any text

  // The callbacks of one partition run one after the other. Those of different partitions run at the same time, on as many
  // threads as they need, and hold up no renewal.
  //
  // Begins the work, or does it while Grant::held(). After an exception `lost` is called, and `gained` again
  // after a pause that grows.
  std::function<void(const Grant&)> gained = {};
  // Ends the work. When it returns or throws, the partition is released. When the lease cannot be renewed, a fifth of
  // the ttl is left for it.
  std::function<void(const Grant&)> lost = {};
  // Tells once why the worker has no lease or is refused, and of each exception of a callback ("callback_failed"). The
  // worker goes on asking. Without it, a line goes to standard error.
  std::function<void(const ClientError&)> onError = {};
};

// Thread-safe. After a fork() the worker stays with the parent. In the child leave() and the destructor do nothing, and
// grants() and setLoad() throw ClientError with the code "forked".
class Worker {
 public:
  // Joins the group. Throws ClientError when the cluster refuses that, or has not responded within `client.timeout`.
  // While another process has the id, it returns and joins later. Callbacks may begin before it has returned.
  Worker(std::vector<std::string> addresses, std::string group, WorkerOptions options,
         ClientOptions client = {});
  ~Worker();  // leaves; not from a callback
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  // A graceful leave, for good: returns when all `lost` have returned and the cluster knows. If no node responds, that goes
  // to onError, and the partitions move when the lease is over. In a callback it only begins the leave.
  void leave();

  const std::string& id() const;
  std::vector<Grant> grants() const;  // those that are held, by partition
  // 0 to 1e18, in any unit that all workers of the group use; throws ClientError for another number. It is reported until
  // the next call, and counts only for a partition that is held.
  void setLoad(const std::string& partition, double load);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
