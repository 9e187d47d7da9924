// `clusterkit store inspect|verify|dump [DIR [PLUGIN]]`: looks at the store of a node that does not run.

#include "base/base64.hpp"
#include "base/cluster_generation.hpp"
#include "base/json_text.hpp"
#include "base/text.hpp"
#include "cli/common/facts.hpp"
#include "cli/local/stopped_store.hpp"
#include "cli/output/progress.hpp"
#include "cluster/codec/command_codec.hpp"
#include "datadir/store_faults.hpp"

namespace clusterkit::cli {
namespace {

// The node can start again once its store is copied.
StoppedStore open(StoppedNode& node, const Arguments& arguments) {
  const StoppedNode::Locks locks = node.lock(FolderLock::Use::Read);
  node.readFolder(arguments.word(1, ""), "");
  return StoppedStore(node);
}

std::string joined(const std::vector<std::string>& lines) {
  std::string out;
  for (const std::string& line : lines) out += (out.empty() ? "" : "; ") + line;
  return out;
}

// What the host makes of an entry: the name of its command, empty for what the consensus keeps for itself.
std::string commandIn(const StoredEntry& entry) {
  const auto decoded = decodeCommand(entry.bytes);
  const auto* command = std::get_if<clusterkit::Command>(&decoded);
  return command == nullptr ? "" : std::string(commandName(command->body));
}

Facts factsOf(StoppedStore& store) {
  const StoreImage& image = store.image();
  Facts facts;
  facts.set("state", stateSpan(image.repairing() ? "repairing" : "whole"));
  if (const auto identity = store.identity()) {
    facts.set("node", identity->nodeId);
    facts.set("member", hex64(identity->member.value));
    facts.set("cluster", hex64(identity->cluster.value));
    facts.set("generation", generationOf(identity->cluster));
    if (identity->supersededBy) facts.set("superseded_by", hex64(identity->supersededBy.value));
    facts.set("boot", identity->boot);
  }
  facts.set("format", image.format);
  facts.set("term", image.term);
  facts.set("voted_for", image.votedFor == 0 ? "" : hex64(image.votedFor));
  facts.set("commit_index", image.commit);
  facts.set("first_index", image.first.value);
  facts.set("last_index", image.last ? image.last.value : image.snapshot.index.value);
  facts.set("last_term", image.lastTerm);
  facts.set("high_water_index", image.highWater.value);
  facts.set("snapshot_index", image.snapshot.index.value);
  facts.set("snapshot_term", image.snapshot.term);
  facts.setSize("snapshot_bytes", image.snapshot.totalSize);
  return facts;
}

void addState(Facts& facts, const ClusterState& state) {
  facts.set("state_index", state.appliedIndex.value);
  facts.set("state_hash", hex64(stateHash(state)));
  facts.set("state_nodes", state.nodes.size());
  facts.set("state_values", state.values.size());
}

// How many entries could be read. Each is checked by the plugin as it is read.
std::uint64_t readEveryEntry(StoppedStore& store) {
  Progress progress;
  std::uint64_t count = 0;
  LogIndex next = store.image().first;
  for (auto some = store.entries(next); !some.empty(); some = store.entries(next)) {
    if (!store.knowsTermsOf(some))
      throw StoreRefused("the store tells other terms than its entries from " + std::to_string(next.value) +
                         " on have");
    next = LogIndex(next.value + some.size());
    count += some.size();
    progress.show("has read " + counted(count, "entry", "entries"), count,
                  store.image().last.value + 1 - store.image().first.value);
  }
  return count;
}

}  // namespace

void storeInspect(const Session& session, const Arguments& arguments) {
  StoppedNode node(arguments, 0);
  StoppedStore store = open(node, arguments);
  Facts facts = factsOf(store);
  if (const auto snapshot = store.snapshot()) addState(facts, stateOf(*snapshot));
  facts.set("store", node.record().store);
  facts.set("consensus", node.record().consensus);
  facts.print(session);
}

void storeVerify(const Session& session, const Arguments& arguments) {
  Facts found;
  std::string problem;
  StoppedNode node(arguments, 0);
  try {
    StoppedStore store = open(node, arguments);
    if (const std::string fault = faultOf(store.image());
        !fault.empty() && node.record().consensus == kDefaultConsensus)
      throw StoreRefused("store " + node.record().store + " is at fault: " + fault);
    found.set("verdict", stateSpan(store.image().repairing() ? "repairing" : "whole"));
    if (store.image().repairing()) problem = "acknowledged data is missing; the leader will repair it";
    if (const std::string warnings = joined(store.warnings()); !warnings.empty())
      found.set("found", warnings);
    found.set("entries_read", readEveryEntry(store));
    const auto snapshot = store.snapshot();
    found.set("snapshot_read", snapshot ? snapshot->meta.index.value : 0);
    if (snapshot) addState(found, stateOf(*snapshot));
  } catch (const StoreRefused& refused) {
    problem = refused.what();
    found.set("verdict", stateSpan("refused"));
    found.set("found", problem);
  }
  found.print(session);
  if (!problem.empty()) throw CommandFailed(1, problem);
}

void storeDump(const Session& session, const Arguments& arguments) {
  StoppedNode node(arguments, 0);
  StoppedStore store = open(node, arguments);
  Table table({"INDEX", "TERM", "TYPE", "BYTES", "COMMAND"});
  LogIndex next = store.image().first;
  for (auto some = store.entries(next); !some.empty(); some = store.entries(next)) {
    for (const StoredEntry& entry : some) {
      const std::string command = commandIn(entry);
      if (session.output == Output::Json) {
        JsonText line;
        line.beginObject()
            .field("index", entry.index.value)
            .field("term", entry.term)
            .field("type", entry.type);
        line.field("flags", entry.flags).field("command", command).field("data", toBase64(entry.bytes));
        session.out.json(line.endObject().text());
      } else {
        table.add({std::to_string(entry.index.value), std::to_string(entry.term), std::to_string(entry.type),
                   sizeSpan(entry.bytes.size()), command.empty() ? "-" : command});
      }
    }
    next = LogIndex(some.back().index.value + 1);
  }
  if (session.output == Output::Table) session.out.table(table, "the log is empty");
}

}  // namespace clusterkit::cli
