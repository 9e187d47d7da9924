// The rules for clients that read and write at all owners of a key themselves (see protocol.md).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/unique_function.hpp"
#include "clients/cpp/sharding/store_message.hpp"

namespace clusterkit {

// OwnersOfKey lists the owners of one partition, in sync or catching up, as a node knows them.
struct OwnersOfKey {
  PartitionId partition;
  Epoch epoch;
  std::vector<std::string> nodes;
};

// ClientPorts does the I/O for ClientRules. Each callback must be called exactly once.
class ClientPorts {
 public:
  // The argument is empty if no node has named the owners.
  using Owners = UniqueFunction<void(std::optional<OwnersOfKey>)>;
  using Replies = UniqueFunction<void(std::vector<std::optional<StoreReply>>)>;

  virtual ~ClientPorts() = default;
  virtual void ownersOf(const std::string& key, Owners onOwners) = 0;
  // Sends `request` to all `nodes` concurrently. The replies are in the order of `nodes`, and empty for a
  // store that did not respond.
  virtual void ask(const std::vector<std::string>& nodes, const StoreRequest& request, Replies replied) = 0;
  // Calls `resume` after a short pause, with false if the call's time is over.
  virtual void retry(UniqueFunction<void(bool)> resume) = 0;
};

// ClientRules runs reads and writes through ClientPorts, and retries them until their time is over. It is not
// thread-safe.
class ClientRules {
 public:
  struct Result {
    // This is false if the time ran out.
    bool done = false;
    // If `done` is false, a value here belongs to a write that may still take effect.
    std::optional<VersionedValue> value = {};
  };
  using Done = UniqueFunction<void(Result)>;

  // The object and `ports` must outlive all calls. `name` must be unique among all clients, including earlier
  // runs of this one.
  ClientRules(ClientPorts& ports, std::string name) : ports_(ports), name_(std::move(name)) {}

  // Writes `bytes` to all owners. Without bytes, it deletes the key.
  void write(std::string key, std::optional<std::string> bytes, Done done);
  void read(std::string key, Done done);

 private:
  struct Call {
    std::string key;
    bool writes = false;
    std::optional<std::string> bytes;
    Done done;
    std::optional<VersionedValue> value = {};  // A write sets this once its version is chosen.
  };
  using Shared = std::shared_ptr<Call>;
  using Answers = std::vector<std::optional<StoreReply>>;

  void attempt(const Shared& call);
  void retry(const Shared& call);
  void onReadReplies(const Shared& call, const OwnersOfKey& owners, const Answers& replies);
  void keep(const Shared& call, const OwnersOfKey& owners, const VersionedValue& value);

  ClientPorts& ports_;
  const std::string name_;
  std::uint64_t writes_ = 0;
};

}  // namespace clusterkit
