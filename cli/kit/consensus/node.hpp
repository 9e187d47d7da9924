// One run of the consensus under test, from its start to a stop or a power cut.
#pragma once

#include <clusterkit/consensus.h>
#include <clusterkit/consensus_engine.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "cli/kit/consensus/network.hpp"
#include "cli/kit/consensus/node_store.hpp"
#include "cli/kit/consensus/oracle.hpp"
#include "cli/kit/harness/instance.hpp"

namespace clusterkit::kit {

// What a node keeps from one run to the next.
struct Identity {
  int node = 0;
  std::uint64_t member = 0, cluster = 0;
  // The CK_BOOT_ mode of the node's first start.
  std::uint32_t firstBoot = CK_BOOT_JOIN;
  std::string endpoint = {};
  std::filesystem::path directory = {};
  Contents disk = {};
  std::uint64_t boot = 0;  // The boot number of the last run; 0 before the first.
  bool restored = false;   // If it is true, the next run gets CK_RUN_RESTORED.

  ck_peer peer() const { return {sizeof(ck_peer), 0, member, endpoint.c_str(), {}}; }
};

// The status that a plugin reports through the table CK_CONSENSUS_ENGINE.
struct ReportedEngineStatus {
  ck_engine_status raw{};  // Its `holders_out` is null.
  std::string name, text;
  // The members that hold a lease; unset if the plugin does not know them.
  std::optional<std::set<std::uint64_t>> holders;

  bool quorumOutside() const { return (raw.flags & CK_ENGINE_QUORUM_OUTSIDE) != 0; }
  bool stopsWrites() const { return raw.problem != CK_PROBLEM_NONE && (raw.flags & CK_ENGINE_WARNING) == 0; }
};
// Asks the instance for its engine's status. Returns nothing if it does not offer the table.
std::optional<ReportedEngineStatus> engineOf(const Instance& instance);

// Returns the snapshot data of a state that consists of `position` commands.
std::string stateBytes(std::size_t position);

// ConsensusNode is one instance of the consensus, with the kit in the role of the rest of the node: store,
// transport and state machine. It reports upcalls and results to the Oracle. Use it on the loop's thread. All
// references passed to the constructor must outlive it.
class ConsensusNode {
 public:
  using Then = std::function<void(const Answer&)>;

  // Creates and starts the plugin, with the store contents in `identity`.
  ConsensusNode(Trial& trial, const ck_component* component, Identity& identity, Oracle& oracle,
                Network& network);
  ~ConsensusNode();

  Instance& instance() { return instance_; }
  NodeStore& store() { return store_; }
  const Identity& identity() const { return identity_; }
  std::string name() const { return "node " + std::to_string(identity_.node); }

  // These return what the plugin has reported in its latest upcalls.
  std::uint32_t role() const { return role_; }
  std::uint64_t epoch() const { return epoch_; }
  std::uint64_t leader() const { return leader_; }
  // Returns the CK_MEMBER_ kind of each member ID.
  const std::map<std::uint64_t, std::uint32_t>& members() const { return members_; }
  std::size_t position() const { return position_; }  // Returns the number of commands in the node's state.
  int restores() const { return restores_; }
  ck_consensus_status status();

  // These two return at once. Each result is checked against the Oracle before `then` gets it.
  void propose(std::size_t count, const Then& then = {});
  void barrier(const Then& then = {});
  // These two run the loop until the plugin has completed the call.
  Answer change(std::uint32_t kind, const Identity& member);
  Answer stepDown(std::uint64_t to);

  void receive(std::uint64_t from, std::uint32_t lane, std::string bytes);
  void notifyOfPeer(std::uint64_t member, bool up);
  void setBusy(bool busy);  // While `busy` is true, the `commit` upcall returns CK_AGAIN.
  // Stops the plugin. Unless the power was cut, it saves the store's contents in the identity.
  void stop();
  // Saves in the identity what a power cut would leave of the store, and disconnects the node.
  void cutPower();

 private:
  struct Upcalls;
  using Expected = std::pair<void (*)(void*, const ck_result*) noexcept, void*>;

  void start();
  NodeStore::Listener storeListener();
  // Posts a call into the plugin, which is dropped if the plugin has stopped by then.
  void later(const char* call, Task task);
  void completeExpected(ck_token token, Answer response);
  ck_status commit(const ck_committed* entries, std::uint64_t count);
  void takeRole(std::uint32_t role, std::uint64_t epoch, std::uint64_t leader);
  void writeSnapshot(const ck_snap_meta& meta);
  void restore(const ck_snap_meta& meta, ck_token token);

  Identity& identity_;
  Oracle& oracle_;
  const std::uint32_t needs_;
  Network::Port port_;
  ck_local_run run_{};
  std::uint32_t role_ = CK_ROLE_FOLLOWER;
  std::uint64_t epoch_ = 0, leader_ = 0;
  std::map<std::uint64_t, std::uint32_t> members_;
  std::size_t position_ = 0;
  int restores_ = 0;
  bool busy_ = false, mustRestore_ = false;
  bool powered_ = true;  // After a power cut, the node only stops, and its reports are ignored.
  std::map<ck_token, Expected> expected_;
  ck_token lastExpected_ = ck_token{1} << 62;
  Instance instance_;
  const ck_consensus_1& table_;
  NodeStore store_;
};

}  // namespace clusterkit::kit
