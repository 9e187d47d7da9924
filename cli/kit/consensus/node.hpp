// One run of a consensus under test, from start to stop or power cut, with the kit as the rest of its node. [loop]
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

// What outlives a run.
struct Identity {
  int node = 0;
  std::uint64_t member = 0, cluster = 0;
  std::uint32_t firstBoot = CK_BOOT_JOIN;
  std::string endpoint = {};
  std::filesystem::path folder = {};
  Contents disk = {};
  std::uint64_t boot = 0;  // of its last run
  bool restored = false;   // its next run is CK_RUN_RESTORED

  ck_peer peer() const { return {sizeof(ck_peer), 0, member, endpoint.c_str(), {}}; }
};

// What the table CK_CONSENSUS_ENGINE tells.
struct EngineSight {
  ck_engine_status told{};  // without holders_out
  std::string name, text;
  std::optional<std::set<std::uint64_t>> holders;

  bool quorumOutside() const { return (told.flags & CK_ENGINE_QUORUM_OUTSIDE) != 0; }
  bool stopsWrites() const {
    return told.problem != CK_PROBLEM_NONE && (told.flags & CK_ENGINE_WARNING) == 0;
  }
};
// Nothing: the instance does not offer the table.
std::optional<EngineSight> engineOf(const Instance& instance);

// The snapshot of a state that has this many commands.
std::string stateBytes(std::size_t position);

class ConsensusNode {
 public:
  using Then = std::function<void(const Answer&)>;

  ConsensusNode(Trial& trial, const ck_component* component, Identity& identity, Oracle& oracle,
                Network& network);
  ~ConsensusNode();

  Instance& instance() { return instance_; }
  NodeStore& store() { return store_; }
  const Identity& identity() const { return identity_; }
  std::string name() const { return "node " + std::to_string(identity_.node); }

  // What it has told.
  std::uint32_t role() const { return role_; }
  std::uint64_t epoch() const { return epoch_; }
  std::uint64_t leader() const { return leader_; }
  const std::map<std::uint64_t, std::uint32_t>& members() const { return members_; }  // CK_MEMBER_* by id
  std::size_t position() const { return position_; }                                  // commands in its state
  int restores() const { return restores_; }
  ck_consensus_status status();

  // The oracle judges each answer before `then` gets it.
  void propose(std::size_t count, const Then& then = {});
  void barrier(const Then& then = {});
  Answer change(std::uint32_t kind, const Identity& member);
  Answer stepDown(std::uint64_t to);

  void receive(std::uint64_t from, std::uint32_t lane, std::string bytes);
  void tellPeer(std::uint64_t member, bool up);
  void setBusy(bool busy);  // commit answers CK_AGAIN meanwhile
  void stop();
  void cutPower();

 private:
  struct Upcalls;
  using Expected = std::pair<void (*)(void*, const ck_result*) noexcept, void*>;

  void start();
  NodeStore::Listener storeListener();
  void later(const char* call, Task task);
  void completeExpected(ck_token token, Answer answer);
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
  bool powered_ = true;  // without power it only stops, and what it tells does not count
  std::map<ck_token, Expected> expected_;
  ck_token lastExpected_ = ck_token{1} << 62;
  Instance instance_;
  const ck_consensus_1& table_;
  NodeStore store_;
};

}  // namespace clusterkit::kit
