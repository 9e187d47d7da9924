// `clusterkit recover DIR`: a cluster that lost its majority goes on with this node alone, in a new
// generation.
#include <algorithm>
#include <chrono>
#include <map>
#include <sstream>

#include "base/cluster_generation.hpp"
#include "base/text.hpp"
#include "cli/common/facts.hpp"
#include "cli/local/new_life.hpp"
#include "cli/local/offline_consensus.hpp"
#include "cli/local/recovery_plan.hpp"
#include "cli/local/restored_store.hpp"
#include "cli/local/running_cluster.hpp"
#include "cli/local/stopped_store.hpp"
#include "cluster/apply/apply.hpp"
#include "cluster/codec/command_codec.hpp"
#include "cluster/model/sink_cursor.hpp"
#include "host/ports/log_shift.hpp"
#include "os/random.hpp"
#include "swap/log_record.hpp"

namespace clusterkit::cli {
namespace {

constexpr const char* kHowToConfirm =
    "nothing was changed. Make sure that no other node of this cluster runs and that no other directory has "
    "a newer log (clusterkit store inspect), then repeat the command with ";

// The survivor's store, read from a copy, and what it means.
class Patient {
 public:
  explicit Patient(StoppedNode& node)
      : store_(node), consensus_(store_.host(), node.consensus(), node.consensusOptions(store_.folder())) {
    survivor_.image = store_.image();
    survivor_.identity = store_.identity();
    requireLogOf(node.record().consensus);
    survivor_.hasEngine = consensus_.hasEngine();
    LogIndex next = store_.image().first;
    for (auto some = store_.entries(next); !some.empty(); some = store_.entries(next)) {
      next = LogIndex(some.back().index.value + 1);
      std::move(some.begin(), some.end(), std::back_inserter(log_));
    }
    shift_ = LogShift::of(survivor_.image.snapshot);
    for (StoredEntry& entry : log_) {
      entry.index.value = shift_.pluginIndex(entry.index.value);
      entry.term = shift_.pluginTerm(entry.term);
    }
    survivor_.state = stateAtTheEnd();
  }

  const Survivor& survivor() const { return survivor_; }
  // Where this node's own sinks are, and which of them are paused.
  std::map<std::string, std::string> sinks() {
    std::map<std::string, std::string> kept;
    const auto names = store_.value(std::string(kLocalSinks));
    if (!names) return kept;
    kept.emplace(kLocalSinks, *names);
    std::istringstream lines(*names);
    for (std::string sink; std::getline(lines, sink);)
      if (auto cursor = store_.value(nameOfLocalCursor(sink)))
        kept.emplace(nameOfLocalCursor(sink), *std::move(cursor));
    return kept;
  }
  std::size_t members() { return consensus_.membersOf(shift_.toPlugin(survivor_.image), log_); }

 private:
  // After a crash, folder.json may still name the former consensus, which would misread the new log.
  void requireLogOf(const std::string& plugin) {
    if (!survivor_.identity) return;
    const auto record =
        decodeLogRecord(survivor_.identity->cluster, store_.value(kLogRecordName).value_or(""));
    if (!record) return;
    const std::string& writer =
        (record->nextHasBegun(survivor_.image) ? record->next : record->current).plugin;
    if (!writer.empty() && writer != plugin)
      throw StoreNotReadable(
          "the change of consensus from " + plugin + " to " + writer +
          " was interrupted: start and stop the node once with plugins.consensus = " + writer);
  }

  ClusterState stateAtTheEnd() {
    ClusterState state;
    if (const auto snapshot = store_.snapshot()) state = stateOf(*snapshot);
    StateBuilder builder(std::move(state));
    for (const StoredEntry& entry : log_) {
      const LogIndex index(entry.index.value + shift_.index);
      if (index <= survivor_.image.snapshot.index) continue;
      const auto bytes = consensus_.commandOf(entry);
      if (!bytes) continue;
      const auto decoded = decodeCommand(*bytes);
      if (const auto* error = std::get_if<CommandError>(&decoded))
        throw StoreRefused("the command at index " + std::to_string(index.value) + ": " + error->message);
      const auto& command = std::get<clusterkit::Command>(decoded);
      const bool applied = builder.apply(index, Term(entry.term + shift_.term), command).applied();
      if (applied && std::holds_alternative<SealLog>(command.body))
        break;  // Later entries never take effect.
    }
    return builder.state();
  }

  StoppedStore store_;
  OfflineConsensus consensus_;
  Survivor survivor_;
  LogShift shift_;
  std::vector<StoredEntry> log_;  // It has the plugin's indexes and terms.
};

Facts factsOf(const Survivor& survivor, const RecoveryPlan& plan) {
  const Identity& before = *survivor.identity;
  std::string dropped;
  for (const std::string& node : plan.dropped) dropped += (dropped.empty() ? "" : ", ") + node;
  Facts facts;
  facts.set("node", before.nodeId);
  facts.set("state", survivor.image.repairing() ? "repairing" : "whole");
  facts.set("cluster", hex64(before.cluster.value));
  facts.set("generation", generationOf(survivor.state.facts->id));
  facts.set("term", survivor.image.term);
  facts.set("commit_index", survivor.image.commit);
  facts.set("last_index", plan.last.value);
  facts.set("last_term", survivor.image.lastTerm);
  facts.set("unsettled_entries", plan.unsettled);
  facts.set("lost_entries", plan.lost);
  facts.set("values", survivor.state.values.size());
  facts.set("dropped_nodes", dropped);
  facts.set("new_cluster", hex64(plan.identity.cluster.value));
  facts.set("new_generation", generationOf(plan.identity.cluster));
  return facts;
}

void refuseRecoveryBesideCluster(const Session& session, const StoppedNode& node, const Survivor& survivor) {
  if (const std::string runs = findRunningNode(session, node, survivor.state); !runs.empty())
    throw CommandFailed(
        1, "nothing was changed: " + runs +
               ", and would be superseded by the recovered one, which hides its later writes. If "
               "that cluster has a leader, it needs no recovery. Otherwise stop all nodes first, "
               "or pass --force");
}

}  // namespace

// Without --as-sole-voter, or its other name, it only shows what would be done, and ends with exit code 1.
void recover(const Session& session, const Arguments& arguments) {
  const LifeOptions options = lifeOptionsOf(arguments);
  const bool confirmed = arguments.has("--as-sole-voter") || arguments.has("--as-sole-node");
  StoppedNode node(arguments, 0);
  // Nobody writes to the folder between the look and the new store.
  const StoppedNode::Locks locks = node.lock(FolderLock::Use::Change);
  undoReplacement(node.dataDir());
  node.readFolder(arguments.word(1, ""), arguments.word(2, ""));
  node.refuseOtherConsensus();
  Patient patient(node);
  const Survivor& survivor = patient.survivor();
  RecoveryPlan plan = planRecovery(survivor, random64(), std::chrono::system_clock::now());
  plan.life.options = options;
  const bool needed = arguments.has("--old-copy") || !isWholeCluster(survivor, plan, patient.members());
  const bool mayHarm = needed && !arguments.has("--force");
  if (mayHarm && confirmed) refuseRecoveryBesideCluster(session, node, survivor);
  Facts facts = factsOf(survivor, plan);
  facts.set("recovery",
            needed ? "not confirmed" : "not needed: start the node, it is the only member of the cluster");
  const ClusterState restored = needed ? restoredState(survivor.state, plan.life) : ClusterState();
  if (needed) announce(session, differencesOf(survivor.state, restored), facts);
  if (needed && confirmed) {
    const auto before = replaceStore({node, plan.identity, patient.sinks()}, restored,
                                     ".before-generation-" + std::to_string(generationOf(plan.life.cluster)));
    facts.set("recovery", "done");
    facts.set("backup", before.string());
  }
  facts.print(session);
  if (mayHarm && !confirmed) {
    session.out.flush();
    refuseRecoveryBesideCluster(session, node, survivor);
  }
  const std::string flag = survivor.hasEngine ? "--as-sole-node" : "--as-sole-voter";
  if (needed && !confirmed) throw CommandFailed(1, kHowToConfirm + flag);
}

}  // namespace clusterkit::cli
