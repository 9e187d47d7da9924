// What the log needs of an outside engine: a linearizable map of keys with conditional writes, leases and a
// watch. The log knows no revisions and no endpoints, so another engine is one more class.
//
// Threads: every call is made on the node loop and must not block. Every callback runs on the node loop too
// (an engine with threads uses Host::post), never from within a call of this class, and never after stop().
// Each call with a callback gets exactly one within a bounded time. Calls may overlap, and end in any order.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit::etcd {

using LeaseId = std::int64_t;  // 0 = none

// How a call has ended. The engine may send a read or a renewal again as it likes. It sends a write again
// only when the attempts before were certainly not done; otherwise it reports Unknown.
enum class Outcome : std::uint8_t {
  Done,             // it has taken effect, durably
  ConditionFailed,  // a write whose conditions did not all hold; nothing has changed
  NotDone,          // it has not taken effect and never will: it was not sent, or was refused at the door
  Unknown,          // it may have taken effect, or may do so at any later time
  Full,             // out of space. It will not take effect later, but etcd may have applied the very write
                    // that crossed its quota: only a read tells
  Denied,           // wrong credentials or missing permission, also after a new login; not done
  LeaseGone,        // the lease to renew, to revoke or to put a key under does not exist; not done
};

struct Record {
  std::string key, value;
  bool operator==(const Record&) const = default;
};

// The keys `key` <= k < `end` in the order of their bytes; with an empty `end` the one key `key`.
struct KeyRange {
  std::string key, end;
  std::uint64_t limit = 0;  // for a read: the first so many; 0 = all
};

// The key has exactly this value; without a value: the key is absent.
struct Condition {
  std::string key;
  std::optional<std::string> value;
};

struct Put {
  std::string key, value;
  LeaseId lease = 0;  // the key is deleted when the lease ends
};

// One atomic step. No key is put twice, or both put and deleted. A full engine still takes one without puts.
struct Transaction {
  std::vector<Condition> conditions;
  std::vector<Put> puts;
  std::vector<KeyRange> deletes;
};

struct Response {
  Outcome outcome = Outcome::Done;
  std::string
      text;  // unless Done or ConditionFailed: one line for the operator that names the engine and why
  bool noQuorum = false;                     // it failed because the engine has lost its own majority
  std::vector<std::vector<Record>> records;  // read: for each range its records, sorted by key
  LeaseId lease = 0;                         // grant
  std::chrono::seconds ttl{0};  // grant and renew: the lease lasts at least so long from the call
};

struct Change {
  std::string key;
  std::optional<std::string> value;  // none = deleted
};

// Constant, and known without a connection.
struct EngineLimits {
  // Keys and values of one transaction together, without the engine's own framing. At least 64 KiB. A
  // transaction has at most 16 conditions, puts and deletes in all, and a read at most 16 ranges.
  std::uint64_t transactionBytes = 1u << 20;
};

// What the engine has last learned about itself. It keeps this fresh on its own, at little cost.
struct EngineState {
  std::uint64_t usedBytes = 0, quotaBytes = 0;  // 0 = unknown. The log warns at 80 %
  std::uint32_t copies = 0;                     // disks that hold a write when it is Done; 0 = unknown
  bool full = false;                            // it refuses puts and grants just now, as far as known
  std::string problem;  // one line: a trouble that no Response tells, such as one dead endpoint of three
};

class Engine {
 public:
  using Callback = std::function<void(Response)>;
  using Watcher = std::function<void(std::vector<Change>)>;

  virtual ~Engine() = default;

  // Comes before any call below but limits() and state(). Before it the engine opens no connection: an instance
  // for `clusterkit recover` is never started. It throws Error for settings that cannot work, and does not
  // wait for the network.
  virtual void start() = 0;
  // Abandons the calls under way and the watch. No callback runs after it. It may come without start().
  virtual void stop() = 0;

  // All ranges as of one moment between the call and its callback (linearizable), however large the result.
  // Ends Done, Denied, or else NotDone or Unknown, which mean the same for a read.
  virtual void read(std::vector<KeyRange> ranges, Callback done) = 0;

  // Conditional write and delete. Ends with any Outcome.
  virtual void write(Transaction transaction, Callback done) = 0;

  // The engine may grant more than `ttl`, and says so.
  virtual void grant(std::chrono::seconds ttl, Callback done) = 0;
  virtual void renew(LeaseId lease, Callback done) = 0;
  virtual void revoke(LeaseId lease, Callback done) = 0;

  // The wake-up; called once. `changed` gets the committed changes in `range` from about now on, oldest first.
  // The engine keeps the watch alive for ever, and names no revision. Each time that the watch has been
  // established, the first time too, `changed` is called with no change: some may have been missed.
  virtual void watch(KeyRange range, Watcher changed) = 0;

  // The leader has deleted keys, or has found the engine full. An engine that is told to compact does it now.
  virtual void reclaim() = 0;

  virtual EngineLimits limits() const = 0;
  virtual EngineState state() const = 0;
};

}  // namespace clusterkit::etcd
