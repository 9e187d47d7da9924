// A node's store that begins with a state: of a node that has never run, or in the place of the store that it
// had. Blocking. Throw StoreNotReadable, StoreRefused, PluginError.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

#include "cli/local/stopped_node.hpp"
#include "cluster/model/state.hpp"
#include "datadir/identity.hpp"

namespace clusterkit::cli {

struct RestoredNode {
  StoppedNode& node;
  Identity identity;                               // a node of the state
  std::map<std::string, std::string> values = {};  // further small ones of the core's, by name
  std::uint64_t expectedBytes = 0;  // of the state as a snapshot, for the progress; 0: not known
};

// Makes the data folder, when it is not there, and its store: whole or not at all. Refused when there is a store.
void createStore(const RestoredNode& restored, const ClusterState& state);
// Likewise, with nothing in it but the identity: the node joins as the member that it was.
void createEmptyStore(const RestoredNode& restored);
// Throws what createStore() would for the folder, the plugins and their options. Opens no store, and writes nothing.
void checkNewStore(StoppedNode& node);

// The store of a stopped node gives way to this one in one step. Returns where the former store is then: its name with
// `suffix`, or with <suffix>.2 and so on when that exists. The caller holds the node's locks.
std::filesystem::path replaceStore(const RestoredNode& restored, const ClusterState& state,
                                   const std::string& suffix);
// Brings the store back where that step, made in three, was cut short.
void undoReplacement(const std::filesystem::path& dataDir);

}  // namespace clusterkit::cli
