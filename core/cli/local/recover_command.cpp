#include "cli/local/recover_command.hpp"

#include <Poco/JSON/Object.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <ostream>
#include <sstream>

#include "base/cluster_generation.hpp"
#include "base/text.hpp"
#include "cli/common/facts.hpp"
#include "cli/local/new_life.hpp"
#include "cli/local/offline_consensus.hpp"
#include "cli/local/recovery_plan.hpp"
#include "cli/local/restored_store.hpp"
#include "cli/local/stopped_store.hpp"
#include "cluster/apply/apply.hpp"
#include "cluster/codec/command_codec.hpp"
#include "cluster/model/sink_cursor.hpp"
#include "os/durable_files.hpp"
#include "os/random.hpp"

namespace clusterkit::cli {
namespace {

using Arguments = std::vector<std::string>;
using Poco::JSON::Object;

constexpr const char* kHowToConfirm =
    "nothing was changed. Make sure that no other node of this cluster runs and that no other folder has a "
    "newer log (clusterkit store inspect), then say it again with --as-sole-voter";

struct Wanted {
  std::string folder, store = "sqlite", consensus = "raft";
  bool confirmed = false;
  LifeOptions options;
};

Wanted wantedBy(Arguments arguments) {
  Wanted wanted;
  wanted.confirmed = std::erase(arguments, "--as-sole-voter") > 0;
  wanted.options = takeLifeOptions(arguments);
  const bool option = std::any_of(arguments.begin(), arguments.end(),
                                  [](const std::string& word) { return word.starts_with("--"); });
  if (option || arguments.empty() || arguments.size() > 3)
    throw UsageError(
        "usage: clusterkit recover FOLDER [--as-sole-voter] [--lock-wait TIME] [--keep-level] [STORE "
        "[CONSENSUS]]");
  wanted.folder = std::filesystem::absolute(arguments[0]).string();
  if (arguments.size() > 1) wanted.store = arguments[1];
  if (arguments.size() > 2) wanted.consensus = arguments[2];
  return wanted;
}

// The survivor's store, read from a copy, and what it means.
class Patient {
 public:
  explicit Patient(const Wanted& wanted)
      : store_(wanted.folder, wanted.store), consensus_(store_.host(), wanted.consensus) {
    survivor_.image = store_.image();
    survivor_.identity = store_.identity();
    LogIndex next = store_.image().first;
    for (auto some = store_.entries(next); !some.empty(); some = store_.entries(next)) {
      next = LogIndex(some.back().index.value + 1);
      std::move(some.begin(), some.end(), std::back_inserter(log_));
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
  std::size_t members() { return consensus_.membersOf(survivor_.image, log_); }

 private:
  ClusterState stateAtTheEnd() {
    ClusterState state;
    if (const auto snapshot = store_.snapshot()) state = stateOf(*snapshot);
    StateBuilder builder(std::move(state));
    for (const StoredEntry& entry : log_) {
      if (entry.index <= survivor_.image.snapshot.index) continue;
      const auto bytes = consensus_.commandOf(entry);
      if (!bytes) continue;
      const auto decoded = decodeCommand(*bytes);
      if (const auto* error = std::get_if<CommandError>(&decoded))
        throw StoreRefused("the command at index " + std::to_string(entry.index.value) + ": " +
                           error->message);
      builder.apply(entry.index, Term(entry.term), std::get<clusterkit::Command>(decoded));
    }
    return builder.state();
  }

  StoppedStore store_;
  OfflineConsensus consensus_;
  Survivor survivor_;
  std::vector<StoredEntry> log_;
};

Object factsOf(const Survivor& survivor, const RecoveryPlan& plan) {
  const Identity& before = *survivor.identity;
  std::string dropped;
  for (const std::string& node : plan.dropped) dropped += (dropped.empty() ? "" : ", ") + node;
  Object facts(Poco::JSON_PRESERVE_KEY_ORDER);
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

}  // namespace

void recover(const Session& session, const Arguments& arguments) {
  const Wanted wanted = wantedBy(arguments);
  const FolderLock alone = lockFolder(wanted.folder);
  undoExchange(std::filesystem::path(wanted.folder) / "store");
  const FolderLock lock = lockStore(wanted.folder);  // nobody writes to it between the look and the new store
  Patient patient(wanted);
  const Survivor& survivor = patient.survivor();
  RecoveryPlan plan = planRecovery(survivor, random64(), std::chrono::system_clock::now());
  plan.life.options = wanted.options;
  const bool needed = !isWholeCluster(survivor, plan, patient.members());
  Object facts = factsOf(survivor, plan);
  facts.set("recovery", needed ? "not confirmed" : "not needed: start the node, it is the whole cluster");
  const ClusterState restored = needed ? restoredState(survivor.state, plan.life) : ClusterState();
  if (needed) announce(session, differencesOf(survivor.state, restored), facts);
  if (needed && wanted.confirmed) {
    const auto before =
        replaceStore({wanted.folder, wanted.store, wanted.consensus, plan.identity, patient.sinks()},
                     restored, "store.before-generation-" + std::to_string(generationOf(plan.life.cluster)));
    facts.set("recovery", "done");
    facts.set("backup", before.string());
  }
  print(session, facts);
  if (needed && !wanted.confirmed) throw NotConfirmed(kHowToConfirm);
}

}  // namespace clusterkit::cli
