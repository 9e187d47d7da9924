#include "node/older_cluster.hpp"

#include <future>
#include <map>
#include <set>

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/snapshot.hpp"
#include "datadir/blocking_store.hpp"
#include "datadir/folder_lock.hpp"
#include "join/peer_client.hpp"
#include "node/settings_view.hpp"
#include "node/store_choice.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMaxAskedMembers = 16;

using AddressOfNode = std::map<NodeId, std::string>;

void noteAnnouncement(const CommandBody& body, AddressOfNode& addresses) {
  std::visit(
      [&addresses](const auto& command) {
        if constexpr (requires { command.node.httpAddress; })
          addresses[command.node.id] = command.node.httpAddress;
        if constexpr (requires { command.firstNode; })
          addresses[command.firstNode.id] = command.firstNode.httpAddress;
      },
      body);
}

// What cannot be decoded is an entry of the consensus itself, or damage, which the start reports.
AddressOfNode addressesIn(BlockingStore& store) {
  AddressOfNode addresses;
  if (store.image().snapshot.index) {
    SnapshotReader reader;
    for (SnapshotSource pieces = store.snapshot(); const auto piece = pieces();) reader.feed(*piece);
    if (const auto read = reader.finish(); const auto* state = std::get_if<ClusterState>(&read))
      for (const auto& node : state->nodes) addresses[node.key] = node.value->spec.httpAddress;
  }
  for (auto entries = store.entries(store.image().first); !entries.empty();
       entries = store.entries(LogIndex(entries.back().index.value + 1)))
    for (const StoredEntry& entry : entries)
      if (const auto decoded = decodeCommand(entry.bytes);
          const auto* command = std::get_if<Command>(&decoded))
        noteAnnouncement(command->body, addresses);
  return addresses;
}

// Before 0.4, only the store knew the cluster and its members.
FolderRecord withPeersOfStore(FolderRecord record, const Settings& settings, const ChosenPlugin& plugin,
                              Log& log) {
  const FolderLock lock = FolderLock::ofNode(settings.node.dataDir);
  try {
    BlockingStore store(plugin.component, plugin.options, log);
    record.cluster = store.identity().value_or(Identity()).cluster;
    for (const auto& [node, address] : addressesIn(store))
      if (node != settings.node.id && record.peers.size() < kMaxAskedMembers) record.peers.push_back(address);
  } catch (const StoreFailure&) {
    // The start opens the store next, and reports this with its advice and exit code.
  } catch (const PluginError&) {
    // The same holds for a wrong option.
  }
  return record;
}

}  // namespace

void refuseOlderCluster(const Settings& settings, const FolderRecord& record, const ChosenPlugin& store,
                        Log& log) {
  if (record.migrated || record.store.empty()) return;
  const bool readsStore = !record.cluster && !record.ownFolder && !changesStore(settings, record);
  const FolderRecord known = readsStore ? withPeersOfStore(record, settings, store, log) : record;
  std::set<std::string> addresses(known.peers.begin(), known.peers.end());
  for (const Address& seed : settings.cluster.seeds) addresses.insert(toString(seed));

  const PeerClient client(clientAccessOf(settings.http), settings.cluster.secrets);
  std::vector<std::future<std::variant<ScannedPeer, PeerStatusFailure>>> responses;
  responses.reserve(addresses.size());
  for (const std::string& address : addresses)  // An asker without a cluster is not contacted in return.
    responses.push_back(std::async(std::launch::async, [&] {
      return client.fetchStatus(address, {address, {}, 0, {}}, nullptr);
    }));
  std::optional<std::string> refusal;
  for (auto& response : responses) {
    const auto status = response.get();
    const auto* peer = std::get_if<ScannedPeer>(&status);
    if (peer == nullptr || (known.cluster && peer->cluster != known.cluster)) continue;
    if (peer->level >= kOldestLiveLevel) return;  // Any other node merely lags behind.
    if (!refusal) refusal = whyNotBeside(*peer);
  }
  if (refusal) throw NodeFailure(kExitOlderCluster, *refusal + ". This node's data is unchanged");
}

}  // namespace clusterkit
