// The client library, for programs without an embedded node. It sends HTTP requests to a node of the cluster,
// and fails over to the next node.
//
//   clusterkit::Client client({"10.0.0.1:8080", "10.0.0.2:8080"});
//   const clusterkit::Partition partition = client.getPartition("user:123");  // uses the cached map
//   const auto primary = client.getPrimary(partition);                        // has ip and services
//   client.setData("greeting", "hello");
//
// Client is thread-safe. A failed call throws ClientError, which says whether a write may have been applied.
// In the child of a fork(), the objects of this header continue with new connections.
#pragma once

#include <chrono>
#include <clusterkit/answers.hpp>
#include <clusterkit/cluster_node.hpp>
#include <clusterkit/hooks.hpp>
#include <clusterkit/transaction.hpp>
#include <clusterkit/types.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit {

class ClientError : public std::runtime_error {
 public:
  ClientError(std::string code, const std::string& message, Applied applied = Applied::No,
              std::optional<std::size_t> condition = {})
      : std::runtime_error(message), code_(std::move(code)), applied_(applied), condition_(condition) {}
  // Returns an error code of the HTTP API ("no_leader", "unauthorized", ...), or one of these:
  //   "unreachable"  no node responded
  //   "bad_answer"   the response came from a program other than a node
  //   "bad_address"  an address is invalid
  //   "bad_access"   a file or the cluster id in ClientOptions cannot be used
  //   "bad_option"   ClientOptions::maxAge or onStale is invalid
  //   "stale_map"    the local node may no longer be the primary, or the map is older than maxAge
  //   "forked"       the object belongs to the parent process
  const std::string& code() const { return code_; }
  Applied applied() const { return applied_; }  // always No for a read
  // Returns the zero-based position of the failed condition if a transaction was "fenced".
  std::optional<std::size_t> condition() const { return condition_; }

 private:
  std::string code_;
  Applied applied_;
  std::optional<std::size_t> condition_;
};

struct ClientOptions {
  Duration timeout = std::chrono::seconds(10);  // limits a call, including its retries
  // The access token, or a file that contains it. The file is read for each request, so it may change.
  std::string token = {}, tokenFile = {};
  // The next three fields name PEM files. The client uses TLS if one of them is set, or if the addresses
  // begin with https://.
  //
  // The CAs that may sign the nodes' certificates. If empty, the system's CAs are used.
  std::string authorities = {};
  // The client certificate and its private key, for nodes that require one.
  std::string certificate = {}, key = {};
  // The id of the cluster, as `clusterkit status` shows it. Nodes of other clusters refuse the client with
  // "wrong_cluster". If empty, each object keeps to the first cluster that responds to it. With "any", it
  // uses whichever cluster is at its addresses.
  std::string clusterId = {};
  // Also uses the addresses that the cluster's members advertise, so that the client keeps working when all
  // nodes are replaced. Leave it off if the nodes can only be reached through a proxy.
  bool followMembers = false;
  // The maximum age of a Client's map, from 1 s to 24 h, and zero sets no limit. While the map may lag behind
  // the cluster by more, getPartition throws "stale_map" for all keys. That happens when the client or all
  // its nodes are cut off, and when the cluster has no quorum.
  Duration maxAge = {};
  // Is called with true when the map exceeds maxAge, and with false when it is current again. The calls come
  // from one thread, which the first lookup in a process starts. It must not throw or destroy the Client.
  std::function<void(bool stale)> onStale = {};
  // Lets a Client keep naming the node at the first address as a primary while that node or the client is cut
  // off, and while the cluster has no quorum, although another node may have taken over. That suits a cache,
  // which prefers a stale response to none.
  bool allowStalePrimary = false;
};

// Identifies the grant or lock on which a fenced write depends. Get it from Grant::fence() (worker.hpp) or
// Lock::fence() (lock.hpp).
struct WriteFence {
  std::string group;         // empty for a lock
  std::string name;          // the partition's name, or the lock's key
  std::uint64_t number = 0;  // the epoch of the grant, or the index of the lock
};

struct NamedValue {
  std::string key, bytes;
  std::uint64_t version = 0;
};

struct KeyOwner {
  std::string node;
  std::string address;  // This is the followed service's "host:port", or empty if the node has none.
  bool inSync = false;
};

// A write must reach all `owners`. The first is the primary, and an offline partition has none.
struct KeyOwners {
  std::string partition;
  Epoch epoch;     // This rises with each change of the partition.
  Epoch mapEpoch;  // This rises with each change of any partition. Hook calls carry it too.
  std::string clusterId;
  std::vector<KeyOwner> owners;
};

class Client {
 public:
  // Takes the HTTP addresses of one or more nodes, as "host:port" or "http(s)://host[:port][/path]". Sends no
  // request. Throws ClientError if an address or option is invalid, or a file cannot be used.
  explicit Client(std::vector<std::string> addresses, ClientOptions options = {});
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Returns the id of the client's cluster, or an empty string before the first response. Pass it as
  // ClientOptions::clusterId to the locks, watches and workers that you create later.
  std::string clusterId() const;

  // These functions read the cached cluster map. The first call fetches the map and starts a thread that
  // follows the map's changes. Later calls send no request, and use the last known map while no node
  // responds, up to ClientOptions::maxAge. Owners can compare Partition::epoch to see whose map is newer.
  //
  // The node at the first address is the local one. If no quorum has renewed its lease, a call that would
  // name it as a primary throws "stale_map", unless ClientOptions::allowStalePrimary is set.
  Partition getPartition(std::string_view key) const;
  std::optional<ClusterNode> getPrimary(const Partition& partition) const;
  std::vector<ClusterNode> getReplicas(const Partition& partition) const;
  std::vector<ClusterNode> getNodes() const;                            // by id, ascending
  std::vector<ClusterNode> getNodes(const Partition& partition) const;  // its owners, the primary first
  // Waits until the partition's owners differ from those in `known`. Returns nullopt if `wait` elapses first.
  std::optional<Partition> waitForOwners(const Partition& known, Duration wait) const;

  // Returns the current owners of a key. It is linearizable, so each call sends a request and needs a quorum.
  KeyOwners lookup(std::string_view key) const;

  // These functions use the key-value store. A write returns once it is durable on a majority and applied. If
  // its response is lost, the write is retried, and is still applied only once. getData and listData are
  // linearizable. setData returns the new version, and getData returns nullopt if the key does not exist.
  std::uint64_t setData(const std::string& key, const std::string& bytes);
  std::optional<DataValue> getData(const std::string& key) const;
  bool deleteData(const std::string& key);  // returns false if the key did not exist
  std::vector<DataEntry> listData(const std::string& prefix) const;

  // Writes only if the key has `expectedVersion` (compare-and-set). With 0, the key must not exist.
  DataChange setDataIf(const std::string& key, const std::string& bytes, std::uint64_t expectedVersion);
  DataChange deleteDataIf(const std::string& key, std::uint64_t expectedVersion);
  // Writes only while the grant or lock is held, and otherwise throws ClientError with the code "fenced".
  // With `expectedVersion`, the write is also a compare-and-set. Deleting a missing key is reported as not
  // applied.
  DataChange setDataFenced(const std::string& key, const std::string& bytes, const WriteFence& fence,
                           std::optional<std::uint64_t> expectedVersion = {});
  DataChange deleteDataFenced(const std::string& key, const WriteFence& fence,
                              std::optional<std::uint64_t> expectedVersion = {});
  // Reads from the state of the contacted node. This works without a majority, but the value may be stale.
  std::optional<DataValue> getLocalData(const std::string& key) const;

  // Sets a key that expires after `ttl`, unless it is written again. Returns the new version.
  std::uint64_t setDataFor(const std::string& key, const std::string& bytes, Duration ttl);
  // Returns the keys with this prefix and their values, sorted by key. Each page of the list is consistent by
  // itself; use a Watch (watch.hpp) for a consistent view of all keys.
  std::vector<NamedValue> listValues(const std::string& prefix) const;
  // Deletes all keys with this prefix atomically, and returns their number.
  std::uint64_t deletePrefix(const std::string& prefix);
  // Runs the transaction. Throws ClientError with the code "fenced" if a Transaction::ifHeld condition fails.
  TransactionResult transact(const Transaction& transaction);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

struct EventOptions {
  // The reader starts after this event. With 0 it starts at the oldest event; if unset, at the next new one.
  std::optional<EventSeq> since{};
  std::vector<std::string> types{};  // "node_join", "partition_change", ...; empty means all
};

// Reads the cluster's events in order and without duplicates, even if nodes fail.
//
//   clusterkit::EventReader events({"10.0.0.1:8080", "10.0.0.2:8080"},
//                                  {.types = {"node_join", "node_leave"}});
//   for (;;)
//     if (const auto event = events.next(std::chrono::minutes(1))) std::cout << event->json << "\n";
//
// Only one thread may use a reader at a time. Any thread may call stop().
class EventReader {
 public:
  // If `since` is unset, requests the current position from a node. Throws ClientError if that fails.
  explicit EventReader(std::vector<std::string> addresses, EventOptions options = {},
                       ClientOptions client = {});
  ~EventReader();
  EventReader(EventReader&& other) noexcept;
  EventReader& operator=(EventReader&& other) noexcept;

  // Returns the next event, or nullopt if none arrives within `wait`. Events that the cluster no longer
  // retains are reported as one event of type "gap", with `from_seq` and `to_seq` in its JSON; reading
  // continues after the gap. Throws ClientError if no node responds. The next call then resumes at the same
  // position.
  std::optional<NodeEvent> next(Duration wait);
  // Returns the position up to which all events were returned or filtered out. Pass it as EventOptions::since
  // to resume in a later run.
  EventSeq position() const;
  // Makes the current and all later calls of next() return nullopt immediately. Any thread may call it.
  void stop();

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
