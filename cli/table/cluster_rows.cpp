#include "cli/table/command.hpp"

namespace clusterkit::cli {

// In cli/remote
CommandBody adopt, cancelRebalance, changeClusterSettings, changeRebalanceSettings, check, drain, events,
    listApplications, lookup, movePrimary, nodes, partitions, pauseRebalance, planRebalance, promote, reload,
    removeNode, resumeRebalance, showRebalance, startRebalance, status, transfer, undrain, unpinPrimary,
    upgrade, waitUntilReady;
CommandBody canStop, explainSubject, pastOwners, simulateChanges;

namespace {

std::vector<Command> inspectionRows() {
  return {
      {"check",
       "[--watch]",
       "checks the health of every node, and advises on each problem",
       "",
       check,
       {},
       Words::Any,
       Asks::Node,
       "Exit codes: 0 healthy or warnings, 1 problems found, 2 no node could be reached."},
      {"status", "[--watch]", "shows the node's role, leader, log position and web UI address",
       "--address 127.0.0.1:8082", status},
      {"wait", "[TIME]", "waits until the node is ready; TIME defaults to 30s, and 0s checks once", "2m",
       waitUntilReady},
      {"nodes", "[--watch]", "lists all nodes", "--watch", nodes},
      {"partitions", "[--watch]", "lists all partitions and their owners", "--json", partitions},
      {"lookup",
       "KEY [--group GROUP]",
       "shows the partition of a key and its owners, or its worker in a group",
       "user:42",
       lookup,
       {{"--group", "looks the key up in this worker group"}}},
      {"events",
       "[--follow] [SINCE] [TYPE,...] {[--follow-members]}",
       "lists past events; with --follow, streams new ones",
       "--follow node_join,node_leave",
       events,
       {{"--follow", "streams new events; without SINCE, shows only new ones"},
        {"--follow-members", "fails over to the cluster's current members too"}},
       Words::Any,
       Asks::Node,
       "SINCE is the sequence number of the last event that you have seen."},
  };
}

std::vector<Command> nodeRows() {
  return {
      {"can-stop",
       "[NODE] [--wait [TIME]]",
       "exits with 0 if the cluster can spare a node now; NODE defaults to the one that is asked",
       "node-3 --wait 5m",
       canStop,
       {{"--wait", "waits until the node can stop, at most TIME (default: 1h)"}}},
      {"drain",
       "NODE [--dry-run] [--wait [TIME]]",
       "moves all partitions and the vote away from a node",
       "node-3 --wait 10m",
       drain,
       {{"--dry-run", "changes nothing, and shows what would remain"},
        {"--wait", "waits until it has left and its drop hook is done; default: 1h"}}},
      {"undrain", "NODE", "cancels a drain, or brings a drained node back", "node-3", undrain},
      {"remove",
       "NODE [--lose-last-copies]",
       "removes a node from the cluster permanently",
       "node-3",
       removeNode,
       {{"--lose-last-copies", "gives up the data that no other running node has"}}},
      {"transfer", "[NODE]", "transfers leadership to another node", "node-2", transfer},
      {"reload", "", "reloads the node's configuration", "--address 127.0.0.1:8082", reload},
      {"settings", "[NAME=VALUE...]", "shows or changes the replication factor and limits of the cluster",
       "value_quota=128MiB", changeClusterSettings},
      {"upgrade", "[finish]", "shows the nodes' versions; finish enables new features once all are upgraded",
       "finish", upgrade},
  };
}

std::vector<Command> partitionRows() {
  return {
      {"rebalance",
       "[start] [--wait [TIME]]",
       "moves partitions until each node has its share",
       "--wait",
       startRebalance,
       {{"--wait",
         "waits until it ends, at most TIME (default: 1h); a running rebalance or an empty plan is then not "
         "an error"}}},
      {"rebalance plan", "", "shows what a rebalance would move; changes nothing", "", planRebalance},
      {"rebalance show",
       "[--wait [TIME]] [--watch]",
       "shows the current rebalance, or the last one",
       "--wait 10m",
       showRebalance,
       {{"--wait", "waits until no rebalance is in progress, at most TIME (default: 1h)"}}},
      {"rebalance pause", "", "pauses the current rebalance", "", pauseRebalance},
      {"rebalance resume", "", "resumes a paused rebalance", "", resumeRebalance},
      {"rebalance cancel", "", "cancels the current rebalance; completed moves stay", "", cancelRebalance},
      {"rebalance settings", "[NAME=VALUE...]", "shows or changes how the cluster rebalances",
       "grace=30s max_moves=4", changeRebalanceSettings},
      {"move", "PARTITION NODE", "makes a node the primary of a partition, and pins it there",
       "partition-7 node-2", movePrimary},
      {"unpin", "PARTITION", "lets the cluster choose the primary again", "partition-7", unpinPrimary},
  };
}

std::vector<Command> applicationStoreRows() {
  return {
      {"stores", "[--watch]", "lists the application stores and their problems", "", listApplications},
      {"promote",
       "PARTITION|--all --lose-writes",
       "continues offline partitions with the data of the running servers or stores",
       "partition-7 --lose-writes",
       promote,
       {{"--all", "continues all offline partitions"},
        {"--lose-writes", "accepts the loss of writes that only the missing ones have"}},
       Words::Any,
       Asks::Node,
       "Copy hooks merge the running servers first; a partition is offline until then."},
      {"adopt",
       "[--above EPOCH]",
       "adopts the data that servers or application stores had before this cluster",
       "",
       adopt,
       {{"--above", "starts new epochs above this one, for data without marks"}},
       Words::Any,
       Asks::Node,
       "Copy hooks merge all servers' data; each partition is offline until it is merged."},
  };
}

std::vector<Command> whyRows() {
  return {
      {"explain", "SUBJECT [--watch]",
       "explains the state of a partition, a node or GROUP/PARTITION, and what it waits for", "partition-7",
       explainSubject},
      {"simulate",
       "[--remove NODE]... [--add NODE]... [--fail NODE]... [--fail-zone ZONE]... [--all]",
       "shows what would move and which data would be at risk; changes nothing",
       "--remove node-3 --add node-5:weight=2,zone=b",
       simulateChanges,
       {{"--remove", "removes the node, as clusterkit remove does"},
        {"--add", "adds a node: ID, or ID:weight=2,zone=b"},
        {"--fail", "the node fails permanently"},
        {"--fail-zone", "all nodes of the zone fail permanently"},
        {"--all", "lists all moves, not only ten"}}},
      {"owners",
       "PARTITION [--at TIME]",
       "shows the last 16 changes of a partition's owners",
       "partition-7 --at 12:03",
       pastOwners,
       {{"--at", "shows the owners at one time: 12:03 (local time), 10m (ago), or 2026-01-31T12:03:00Z"}}},
  };
}

}  // namespace

std::vector<CommandGroup> clusterRows() {
  return {{"Cluster", inspectionRows()},
          {"Diagnosis", whyRows()},
          {"Nodes", nodeRows()},
          {"Partitions", partitionRows()},
          {"App stores", applicationStoreRows()}};
}

}  // namespace clusterkit::cli
