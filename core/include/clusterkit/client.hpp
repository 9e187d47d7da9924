// The library for programs without a node of their own. It asks the nodes of a cluster over HTTP, and the next node when
// one fails.
//
//   clusterkit::Client client({"10.0.0.1:8080", "10.0.0.2:8080"});
//   const clusterkit::Partition partition = client.getPartition("user:123");  // asks nobody: see below
//   const auto primary = client.getPrimary(partition);                        // primary->ip, primary->services
//   client.setData("greeting", "hello");
//
// Thread-safe. What fails throws ClientError, which says whether a change may have been made. In the child of a fork() the
// objects of this header go on with connections of their own.
#pragma once

#include <chrono>
#include <clusterkit/answers.hpp>
#include <clusterkit/cluster_node.hpp>
#include <clusterkit/hooks.hpp>
#include <clusterkit/transaction.hpp>
#include <clusterkit/types.hpp>
#include <cstddef>
#include <cstdint>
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
  // The code of the HTTP API ("no_leader", "unauthorized", ...), or "unreachable": no node answered, "bad_answer": another
  // program did, "bad_address": what was given is no address, "bad_access": a file of ClientOptions cannot be used,
  // "forked": the object belongs to the parent of this process.
  const std::string& code() const { return code_; }
  Applied applied() const { return applied_; }  // No for whatever only reads
  // When a transaction was "fenced": the place of that condition, from 0.
  std::optional<std::size_t> condition() const { return condition_; }

 private:
  std::string code_;
  Applied applied_;
  std::optional<std::size_t> condition_;
};

struct ClientOptions {
  Duration timeout = std::chrono::seconds(10);  // of a call with all its attempts
  // Says who asks: a token, or a file with one, which is read for each request and so may change.
  std::string token = {}, tokenFile = {};
  // PEM files. With one of them, or with addresses that begin with https://, the client speaks TLS.
  std::string authorities = {};  // who may sign the nodes' certificates; empty: the system's authorities
  std::string certificate = {}, key = {};  // the client's own, for nodes that want one
};

// What a fenced write names: Grant::fence() of worker.hpp, or Lock::fence() of lock.hpp.
struct WriteFence {
  std::string group;         // empty for a lock
  std::string name;          // of the partition, or the key of the lock
  std::uint64_t number = 0;  // the epoch of the grant, or the index of the lock
};

struct NamedValue {
  std::string key, bytes;
  std::uint64_t version = 0;
};

class Client {
 public:
  // "host:port" or "http(s)://host[:port][/path]" of the HTTP API of one node or more. Asks nobody yet. Throws ClientError for
  // what is no address, and for a file that cannot be used.
  explicit Client(std::vector<std::string> addresses, ClientOptions options = {});
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // The cluster as this client knows it. The first of these calls asks for the map and begins to follow the events on a
  // thread of its own; all others ask nobody, and go by the last known map while no node answers. Partition::epoch tells
  // the owners whose map is newer.
  Partition getPartition(std::string_view key) const;
  std::optional<ClusterNode> getPrimary(const Partition& partition) const;
  std::vector<ClusterNode> getReplicas(const Partition& partition) const;
  std::vector<ClusterNode> getNodes() const;                            // by id, ascending
  std::vector<ClusterNode> getNodes(const Partition& partition) const;  // its owners, the primary first
  // Waits until the partition has other owners than `known` says. Nothing: it had not within `wait`.
  std::optional<Partition> waitForOwners(const Partition& known, Duration wait) const;

  // Replicated values. A change returns once it is durable on a majority and applied. It is sent again when an answer is
  // lost, and applied once. getData and listData are linearizable.
  std::uint64_t setData(const std::string& key, const std::string& bytes);
  std::optional<DataValue> getData(const std::string& key) const;
  bool deleteData(const std::string& key);  // false: it was not there
  std::vector<DataEntry> listData(const std::string& prefix) const;

  // Compare-and-set: changes the value only while it has `expectedVersion`; 0: only while there is none.
  DataChange setDataIf(const std::string& key, const std::string& bytes, std::uint64_t expectedVersion);
  DataChange deleteDataIf(const std::string& key, std::uint64_t expectedVersion);
  // Changes the value only while the grant or the lock is held, and throws ClientError with the code "fenced" otherwise.
  // With `expectedVersion` it is a compare-and-set, too. A delete is not applied when there is no value.
  DataChange setDataFenced(const std::string& key, const std::string& bytes, const WriteFence& fence,
                           std::optional<std::uint64_t> expectedVersion = {});
  DataChange deleteDataFenced(const std::string& key, const WriteFence& fence,
                              std::optional<std::uint64_t> expectedVersion = {});
  // What the asked node has: without a majority, too, and maybe older than what getData gives.
  std::optional<DataValue> getLocalData(const std::string& key) const;

  // These four need feature level 2 in the cluster.
  // The value is deleted when `ttl` is over, unless it is written again.
  std::uint64_t setDataFor(const std::string& key, const std::string& bytes, Duration ttl);
  // By key, with their bytes. Each page of the list is of one moment; a Watch (watch.hpp) gives all of one moment.
  std::vector<NamedValue> listValues(const std::string& prefix) const;
  std::uint64_t deletePrefix(const std::string& prefix);  // all at once; returns how many there were
  // Throws ClientError with the code "fenced" when a condition of Transaction::ifHeld fails.
  TransactionResult transact(const Transaction& transaction);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

struct EventOptions {
  std::optional<EventSeq>
      since{};  // begins with the event after it; 0: with the oldest; none: with what happens next
  std::vector<std::string> types{};  // "node_join", "partition_change", ...; none: all
};

// The cluster's events in order, each once, whichever node dies meanwhile.
//
//   clusterkit::EventReader events({"10.0.0.1:8080", "10.0.0.2:8080"}, {.types = {"node_join", "node_leave"}});
//   for (;;)
//     if (const auto event = events.next(std::chrono::minutes(1))) std::cout << event->json << "\n";
//
// One thread at a time, but for stop().
class EventReader {
 public:
  // Without `since`, asks a node where the events stand. Throws ClientError.
  explicit EventReader(std::vector<std::string> addresses, EventOptions options = {},
                       ClientOptions client = {});
  ~EventReader();
  EventReader(EventReader&& other) noexcept;
  EventReader& operator=(EventReader&& other) noexcept;

  // Nothing: none came within `wait`. Events that the cluster no longer keeps are told as one of type "gap" with
  // `from_seq` and `to_seq` in its json, and the next one follows it. Throws ClientError when no node answered; the next
  // call goes on where this one was.
  std::optional<NodeEvent> next(Duration wait);
  // For EventOptions::since of a later run: everything up to here was told, or is of another type.
  EventSeq position() const;
  // Ends next() at once, now and from now on: it returns nothing. [any]
  void stop();

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
