// What the log needs from an external engine: a linearizable key-value map with conditional writes, leases
// and a watch. The log knows neither revisions nor endpoints, so another engine needs only another subclass.
//
// Every call is made on the node loop and must not block. Every callback runs on the node loop too (an engine
// with threads uses Host::post), never from within a call of Engine, and never after stop(). A call that
// takes a callback invokes it exactly once, within a bounded time. Calls may overlap and end in any order.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit::etcd {

using LeaseId = std::int64_t;  // 0 = none

// How a call has ended. The engine may retry a read or a renewal freely. It retries a write only if all
// earlier attempts certainly had no effect; otherwise it reports Unknown.
enum class Outcome : std::uint8_t {
  // The call has taken effect, durably.
  Done,
  // A condition of the write did not hold. Nothing has changed.
  ConditionFailed,
  // The call has no effect and never will: it was not sent, or the engine rejected it on arrival.
  NotDone,
  // The call may have taken effect, or may do so at any later time.
  Unknown,
  // The engine is out of space. The write will not take effect later, but etcd may have applied the very
  // write that exceeded its quota. Only a read can show that.
  Full,
  // The credentials are wrong or a permission is missing, even after a new login. The call had no effect.
  Denied,
  // The lease to renew, to revoke or to attach a key to does not exist. The call had no effect.
  LeaseGone,
};

struct Record {
  std::string key, value;
  bool operator==(const Record&) const = default;
};

// The keys k with `key` <= k < `end`, in byte order. If `end` is empty, the range is the single key `key`.
struct KeyRange {
  std::string key, end;
  std::uint64_t limit = 0;  // The maximum number of keys that a read returns; 0 = all.
};

// Holds if the key has exactly `value`. If `value` is unset, the key must be absent.
struct Condition {
  std::string key;
  std::optional<std::string> value;
};

struct Put {
  std::string key, value;
  LeaseId lease = 0;  // The key is deleted when this lease expires or is revoked; 0 = none.
};

// An atomic write, applied only if all conditions hold. No key may be put twice, or both put and deleted. A
// full engine still accepts a transaction without puts.
struct Transaction {
  std::vector<Condition> conditions;
  std::vector<Put> puts;
  std::vector<KeyRange> deletes;
  // This is one more condition: the key must exist, with any value.
  std::optional<std::string> requiredKey = {};
};

// The result of a call. Unless the outcome is Done or ConditionFailed, `text` is one line for the operator
// that names the engine and the reason. After a grant, `lease` is the new lease.
struct Response {
  Outcome outcome = Outcome::Done;
  std::string text;
  bool noQuorum = false;                     // The call failed because the engine has lost its own quorum.
  std::vector<std::vector<Record>> records;  // After a read: the records of each range, sorted by key.
  LeaseId lease = 0;
  std::chrono::seconds ttl{0};  // After a grant or renewal: the minimum lifetime, counted from the call.
};

struct Change {
  std::string key;
  std::optional<std::string> value;  // Unset if the key was deleted.
};

// The limits of an engine. They are constant, and known without a connection.
struct EngineLimits {
  // The maximum size of all keys and values in one transaction, without the engine's own framing. It is at
  // least 64 KiB. A transaction has at most 16 conditions, puts and deletes in total, and a read at most 16
  // ranges.
  std::uint64_t transactionBytes = 1u << 20;
};

// What the engine last learned about itself. The engine refreshes this on its own, at little cost.
struct EngineState {
  std::uint64_t usedBytes = 0, quotaBytes = 0;  // 0 = unknown. The log warns at 80 % of the quota.
  std::uint32_t copies = 0;  // The number of disks that hold a write when it is Done; 0 = unknown.
  bool full = false;         // The engine currently refuses puts and grants, as far as is known.
  // One line about a problem that no Response shows, such as one dead endpoint of three. Empty if there is
  // none.
  std::string problem;
};

class Engine {
 public:
  using Callback = std::function<void(Response)>;
  using Watcher = std::function<void(std::vector<Change>)>;

  virtual ~Engine() = default;

  // Starts the engine without waiting for the network. It must precede every call below except stop(),
  // limits() and state(). The engine opens no connection earlier, because an instance for `clusterkit
  // recover` is never started. Throws Error for settings that cannot work.
  virtual void start() = 0;
  // Abandons the calls in progress and the watch. No callback runs afterwards. It may be called without
  // start().
  virtual void stop() = 0;

  // Reads all ranges as of one moment between the call and its callback (linearizable), however large the
  // result is. The outcome is Done, Denied, NotDone or Unknown; the last two mean the same for a read.
  virtual void read(std::vector<KeyRange> ranges, Callback done) = 0;

  // Applies the transaction if its conditions hold. Every Outcome is possible.
  virtual void write(Transaction transaction, Callback done) = 0;

  // Creates a lease. The engine may grant more than `ttl`; Response::ttl has the granted time.
  virtual void grant(std::chrono::seconds ttl, Callback done) = 0;
  virtual void renew(LeaseId lease, Callback done) = 0;
  virtual void revoke(LeaseId lease, Callback done) = 0;

  // Starts the watch; call it only once. `changed` receives the committed changes in `range` from about now
  // on, oldest first. The engine keeps the watch alive until stop(), and exposes no revision. Whenever the
  // watch has been established, including the first time, `changed` is called with an empty list: changes may
  // have been missed.
  virtual void watch(KeyRange range, Watcher changed) = 0;

  // Tells the engine that the leader has deleted keys or has found it full. An engine that is configured to
  // compact does so now.
  virtual void reclaim() = 0;

  virtual EngineLimits limits() const = 0;
  virtual EngineState state() const = 0;
};

}  // namespace clusterkit::etcd
