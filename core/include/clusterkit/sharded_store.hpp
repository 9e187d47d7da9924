// A store of your own, spread over the nodes of the cluster, that loses nothing it has acknowledged. You give four
// functions and keep the data; this keeps the rules of clients/cpp/sharding/protocol.md: who writes where, who copies what from
// whom, and when a copy may be dropped. The cluster needs `rebalance.handoff = safe`.
//
//   clusterkit::ShardedStore store(node, {.keep = ..., .read = ..., .copy = ..., .drop = ...}, {.service = "kv"});
//   store.start(clusterkit::StoreHistory::Incomplete);
//   store.set("user:1", "Ann");  // returns once every owner of the key has it
//
// Thread-safe. What other stores ask comes to your server under `path`; give it to answer().
#pragma once

#include <chrono>
#include <clusterkit/node.hpp>
#include <compare>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace clusterkit {

// Orders the writes of one key.
struct WriteVersion {
  std::uint64_t epoch = 0;   // of the partition
  std::uint64_t number = 0;  // used once in it
  std::string writer;        // of clients that write to all owners themselves; empty: a primary

  friend auto operator<=>(const WriteVersion&, const WriteVersion&) = default;
};

struct VersionedValue {
  WriteVersion version;
  std::optional<std::string> bytes;  // none: deleted. Keep that like any other value

  friend bool operator==(const VersionedValue&, const VersionedValue&) = default;
};

// `keep`, `read` and `drop` run on one thread of the library's own, one at a time. A call that takes three seconds
// makes the store count as dead. `copy` runs on up to four other threads, beside them, for as long as it takes.
// What they throw is logged. What `keep` and `read` throw for a call of this store, that call throws, too.
// Each partition has one deleted key of the library's own, "clusterkit.mark.N": keep it like any other.
struct StoreFunctions {
  // Keeps the value if its version is higher than that of the value that is there.
  std::function<void(std::uint32_t partition, const std::string& key, const VersionedValue& value)> keep;
  std::function<std::optional<VersionedValue>(std::uint32_t partition, const std::string& key)> read;
  // Brings everything that the store beside `from` has of the partition, each value as `keep` would. False or an
  // exception: not everything came, and it is tried again.
  std::function<bool(std::uint32_t partition, const ClusterNode& from)> copy;
  // The partition belongs to others now, and they have everything.
  std::function<void(std::uint32_t partition)> drop;
};

struct StoreOptions {
  std::string service;  // its address in ClusterNode::services is where others reach this store
  std::string path = "/clusterkit/store";
  Duration timeout =
      std::chrono::seconds(10);  // of a read or write; longer than it takes to notice a dead node
  // In place of HTTP to `service`: sends `request` to the store beside that node and returns what its answer() gave;
  // nothing or an exception when nobody answered. Called on several threads.
  std::function<std::optional<std::string>(const ClusterNode& to, const std::string& request)> send = {};
  // For a node that is a process of its own: who asks it, and TLS, as in ClientOptions.
  std::string token = {}, tokenFile = {}, authorities = {}, certificate = {}, key = {};
  bool https = false;  // the other stores speak TLS, too: with the same files, and never with the token
  // A file of the library's own, on the disk that has the data and not in its backups. With it the library knows by itself
  // whether the store has lost anything. Its folder must exist.
  std::string historyFile = {};
  // Gets each line of the store's log, on the thread of `keep`; must not throw. Without it the lines go to the log of a
  // node in this process, or to standard error.
  std::function<void(const std::string& line)> log = {};
};

// Has the store every write that it ever took? A store in memory has not after a restart, and neither has one
// whose disk was wiped or comes from a backup.
enum class StoreHistory : std::uint8_t {
  Complete = 1,
  Incomplete = 2,
  FromFile = 3,  // for a store on disk: StoreOptions::historyFile tells
};

// Nothing was read. A write: see applied().
class StoreError : public NodeError {
 public:
  using NodeError::NodeError;
};

class ShardedStore {
 public:
  // `node` is started and outlives this object.
  ShardedStore(Node& node, StoreFunctions functions, StoreOptions options);
  // Beside a node that is a process of its own: the address of its HTTP API. Throws StoreError when none answers.
  ShardedStore(const std::string& nodeAddress, StoreFunctions functions, StoreOptions options);
  ~ShardedStore();
  ShardedStore(const ShardedStore&) = delete;
  ShardedStore& operator=(const ShardedStore&) = delete;

  // Returns once the cluster has accepted this start; nothing is read or written before. Throws StoreError when
  // `limit` is over, when the cluster has another `handoff`, or when the data is of another cluster.
  void start(StoreHistory history, Duration limit = std::chrono::seconds(30));

  // The node that these work at now; none: nobody serves the key, and the partition waits for an owner.
  std::optional<ClusterNode> primaryOf(const std::string& key) const;
  // Only at the primary of the key; elsewhere they throw NotPrimary. Linearizable.
  void set(const std::string& key, const std::string& bytes);
  void remove(const std::string& key);
  std::optional<std::string> get(const std::string& key);

  // The answer to a request of another store: the body of POST `path`.
  std::string answer(const std::string& request);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

// This node does not serve the key: ask that one, or a moment later when there is none.
class NotPrimary : public StoreError {
 public:
  explicit NotPrimary(std::optional<ClusterNode> primary);
  NotPrimary(std::optional<ClusterNode> primary, const std::string& reason);
  const std::optional<ClusterNode>& primary() const { return primary_; }

 private:
  std::optional<ClusterNode> primary_;
};

}  // namespace clusterkit
