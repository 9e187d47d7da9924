// Distributes an application's own store over the cluster's nodes without losing acknowledged writes. The
// application keeps the data and provides four functions. The library implements
// clients/cpp/sharding/protocol.md, which decides where writes go, which store copies from which, and when a
// copy may be dropped. The cluster needs `rebalance.handoff = safe`.
//
//   clusterkit::ShardedStore store(node, {.keep = ..., .read = ..., .copy = ..., .drop = ...},
//                                  {.service = "kv"});
//   store.start(clusterkit::StoreHistory::Incomplete);
//   store.set("user:1", "Ann");  // returns once every owner of the key has it
//
// ShardedStore is thread-safe. Other stores send requests to your server at `path`; pass them to answer().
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
  std::uint64_t epoch = 0;   // the partition's epoch
  std::uint64_t number = 0;  // used only once within the epoch
  std::string writer;        // the library's own text, often empty; store it unchanged

  friend auto operator<=>(const WriteVersion&, const WriteVersion&) = default;
};

struct VersionedValue {
  WriteVersion version;
  std::optional<std::string> bytes;  // nullopt marks a deleted key; store it like any other value

  friend bool operator==(const VersionedValue&, const VersionedValue&) = default;
};

// The application's storage functions. `keep`, `read` and `drop` run one at a time on a thread of the
// library. If a call takes three seconds, the store is considered dead. `copy` runs concurrently on up to
// four other threads. The library cannot interrupt it, so it needs a timeout for a source that hangs.
//
// Exceptions are logged. If `keep` or `read` throws while serving a call of this store, that call throws too.
//
// The library writes one deleted key per partition, "clusterkit.mark.N". Store it like any other key.
struct StoreFunctions {
  // Stores the value if its version is higher than that of the stored value.
  std::function<void(std::uint32_t partition, const std::string& key, const VersionedValue& value)> keep;
  // Returns the stored value with its version, or nullopt if nothing is stored for the key.
  std::function<std::optional<VersionedValue>(std::uint32_t partition, const std::string& key)> read;
  // Copies the whole partition from the store at node `from`, and stores each value as `keep` would. It must
  // return false or throw if the copy is incomplete; the library then retries.
  std::function<bool(std::uint32_t partition, const ClusterNode& from)> copy;
  // Deletes the partition's data. It is called when the partition has other owners that have all of the data.
  std::function<void(std::uint32_t partition)> drop;
};

struct StoreOptions {
  // The name of the service whose address in ClusterNode::services other stores use to reach this store.
  std::string service;
  std::string path = "/clusterkit/store";
  // The time limit of a read or write. It should be longer than the detection of a failed node takes.
  Duration timeout = std::chrono::seconds(10);
  // Replaces HTTP to `service` as the transport. Sends `request` to the store at node `to`, and returns the
  // result of that store's answer(). Returns nullopt or throws if there is no response. Several threads call
  // it.
  std::function<std::optional<std::string>(const ClusterNode& to, const std::string& request)> send = {};
  // The token and TLS files for a node that runs as a separate process, as in ClientOptions.
  std::string token = {}, tokenFile = {}, authorities = {}, certificate = {}, key = {};
  // If true, requests to other stores also use TLS with the same files. They never carry the token.
  bool https = false;
  // A file in which the library records its state, so that it can detect whether the store has lost data. Put
  // it on the same disk as the data, and exclude it from backups. Its directory must exist.
  std::string historyFile = {};
  // Receives each line of the store's log, on the thread of `keep`, and must not throw. If unset, the lines
  // go to the log of an embedded node, or to standard error.
  std::function<void(const std::string& line)> log = {};
  // The cluster of a node that runs as a separate process, as in ClientOptions. With "any", a store that has
  // data still serves only that data's cluster, but reports to a new one, so that it can be adopted.
  std::string clusterId = "any";
};

// Says whether the store still has every write that it ever accepted. An in-memory store is Incomplete after
// a restart, and so is a store whose disk was wiped or restored from a backup.
enum class StoreHistory : std::uint8_t {
  Complete = 1,
  Incomplete = 2,
  FromFile = 3,  // for a store on disk: StoreOptions::historyFile decides
};

// A call of a store failed. For a write, applied() says whether it may have taken effect.
class StoreError : public NodeError {
 public:
  using NodeError::NodeError;
};

class ShardedStore {
 public:
  // Gets a key's current value, and returns its new one. nullopt stands for a missing key.
  using UpdateFunction = std::function<std::optional<std::string>(const std::optional<std::string>& current)>;

  // Uses an embedded node, which must be started and must outlive this object.
  ShardedStore(Node& node, StoreFunctions functions, StoreOptions options);
  // Uses a node that runs as a separate process, at this HTTP address. Throws StoreError if it does not
  // respond.
  ShardedStore(const std::string& nodeAddress, StoreFunctions functions, StoreOptions options);
  ~ShardedStore();
  ShardedStore(const ShardedStore&) = delete;
  ShardedStore& operator=(const ShardedStore&) = delete;

  // Starts the store, and returns once the cluster has accepted the start. No read or write happens before
  // that. Throws StoreError if `limit` elapses, if `handoff` is not safe, or if the data belongs to another
  // cluster.
  void start(StoreHistory history, Duration limit = std::chrono::seconds(30));
  // Waits until this store has started and has copied all its partitions. Returns false if `limit` elapses
  // first. In a rolling restart, wait for this before you stop the next store.
  bool waitInSync(Node::WaitLimit limit);
  // Hands this store's partitions over to their other owners, so that writes continue without a pause. Where
  // it is the last in-sync owner, it waits for running copies. Returns false if a partition still depends on
  // this store, if the cluster does not respond within 3 s, or if `limit` elapses. Keep serving other stores
  // until it returns. After its next start, the store copies the partitions that it has handed over.
  //
  // Without this call, a store that started as Incomplete without a history file hands its primaries over in
  // its destructor and in Node::stop(), for up to one second. It stays in sync until a write needs it or 3 s
  // have passed.
  bool stop(Node::WaitLimit limit = std::chrono::seconds(30));

  // Returns the node that currently serves the key, or nullopt while its partition waits for an owner.
  std::optional<ClusterNode> primaryOf(const std::string& key) const;
  // These operations are linearizable. They work only at the key's primary, and throw NotPrimary elsewhere.
  void set(const std::string& key, const std::string& bytes);
  void remove(const std::string& key);
  std::optional<std::string> get(const std::string& key);
  // Atomically replaces the key's value by the result of `function`, and returns that result. `function` runs
  // at most once, on the thread of `keep`, and must not call this store. If it throws, the value stays, and
  // the exception reaches the caller. Every other failure is a StoreError: repeat the call only if applied()
  // is Applied::No, as it is for NotPrimary.
  std::optional<std::string> update(const std::string& key, const UpdateFunction& function);

  // Handles a request of another store. Takes the body of POST `path`, and returns the body of the response.
  std::string answer(const std::string& request);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

// Thrown when this node does not serve the key. Send the request to primary(), or retry shortly if that is
// unset.
class NotPrimary : public StoreError {
 public:
  explicit NotPrimary(std::optional<ClusterNode> primary);
  NotPrimary(std::optional<ClusterNode> primary, const std::string& reason);
  const std::optional<ClusterNode>& primary() const { return primary_; }

 private:
  std::optional<ClusterNode> primary_;
};

}  // namespace clusterkit
