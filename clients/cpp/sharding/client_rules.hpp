// The rules for clients that read and write at all owners of a key themselves (clients/cpp/sharding/protocol.md). They do no I/O:
// ClientPorts reaches the cluster and the stores. One thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/unique_function.hpp"
#include "clients/cpp/sharding/store_message.hpp"

namespace clusterkit {

// The owners of one partition, whole and filling, as a node knows them.
struct OwnersOfKey {
  PartitionId partition;
  Epoch epoch;
  std::vector<std::string> nodes;
};

// Each answer comes once.
class ClientPorts {
 public:
  using Owners = UniqueFunction<void(std::optional<OwnersOfKey>)>;  // nothing: no node says it
  using Replies = UniqueFunction<void(std::vector<std::optional<StoreReply>>)>;

  virtual ~ClientPorts() = default;
  virtual void ownersOf(const std::string& key, Owners told) = 0;
  // Sends it to all at once; the answers in their order, nothing for who did not answer.
  virtual void ask(const std::vector<std::string>& nodes, const StoreRequest& request, Replies replied) = 0;
  // Runs `again` a moment later; false: the time for this call is over.
  virtual void retry(UniqueFunction<void(bool)> again) = 0;
};

class ClientRules {
 public:
  struct Result {
    bool done = false;                         // false: the time was over
    std::optional<VersionedValue> value = {};  // not done: of a write that may take effect later
  };
  using Done = UniqueFunction<void(Result)>;

  // This and the ports outlive the calls. No other client has this name, not even an earlier run.
  ClientRules(ClientPorts& ports, std::string name) : ports_(ports), name_(std::move(name)) {}

  void write(std::string key, std::optional<std::string> bytes, Done done);
  void read(std::string key, Done done);

 private:
  struct Call {
    std::string key;
    bool writes = false;
    std::optional<std::string> bytes;
    Done done;
    std::optional<VersionedValue> value = {};  // of a write, once its version is chosen
  };
  using Shared = std::shared_ptr<Call>;
  using Answers = std::vector<std::optional<StoreReply>>;

  void attempt(const Shared& call);
  void again(const Shared& call);
  void found(const Shared& call, const OwnersOfKey& owners, const Answers& replies);
  void keep(const Shared& call, const OwnersOfKey& owners, const VersionedValue& value);

  ClientPorts& ports_;
  const std::string name_;
  std::uint64_t writes_ = 0;
};

}  // namespace clusterkit
