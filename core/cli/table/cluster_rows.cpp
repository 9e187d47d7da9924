#include "cli/table/command.hpp"

namespace clusterkit::cli {

// In cli/remote
CommandBody adopt, cancelRebalance, changeClusterSettings, changeRebalanceSettings, check, drain, events,
    listStores, lookup, movePrimary, nodes, partitions, pauseRebalance, planRebalance, promote, reload,
    removeNode, resumeRebalance, showRebalance, startRebalance, status, transfer, undrain, unpinPrimary,
    upgrade, waitUntilReady;
CommandBody explainSubject, pastOwners, simulateChanges;

namespace {

std::vector<Command> lookRows() {
  return {
      {"check",
       "[--watch]",
       "asks every node: is all well, and what should I do?",
       "",
       check,
       {},
       Words::Any,
       Asks::Node,
       "Exit codes: 0 all is well, 1 something is to be done, 2 nobody could be asked."},
      {"status", "[--watch]", "what the asked node is and how far it is", "--address 127.0.0.1:8082", status},
      {"wait", "[TIME]", "waits until the asked node is ready, 30s if no TIME is given; 0s only asks", "2m",
       waitUntilReady},
      {"nodes", "[--watch]", "all nodes", "--watch", nodes},
      {"partitions", "[--watch]", "all partitions and their owners", "--json", partitions},
      {"lookup",
       "KEY [--group GROUP]",
       "the partition of a key and its owners, or its worker in a group",
       "user:42",
       lookup,
       {{"--group", "asks this group of workers in place of the nodes"}},
       Words::OneKey},
      {"events",
       "[--follow] [SINCE] [TYPE,...]",
       "what happened, and with --follow what happens next",
       "--follow node_join,node_leave",
       events,
       {{"--follow", "goes on with new events; without SINCE it shows only those"}},
       Words::Any,
       Asks::Node,
       "SINCE is the number of the last event that you have."},
  };
}

std::vector<Command> nodeRows() {
  return {
      {"drain",
       "NODE [--dry-run] [--wait [TIME]]",
       "moves everything away from a node; --dry-run: what will be left then",
       "node-3 --wait 10m",
       drain,
       {{"--dry-run", "changes nothing, and says what will be left"},
        {"--wait", "until the node has left, at most TIME or 1h"}}},
      {"undrain", "NODE", "takes a drain back", "node-3", undrain},
      {"remove", "NODE", "takes a node out of the cluster for good", "node-3", removeNode},
      {"transfer", "[NODE]", "hands leadership over", "node-2", transfer},
      {"reload", "", "the asked node takes its configuration as it is now", "--address 127.0.0.1:8082",
       reload},
      {"settings", "[NAME=VALUE...]", "shows or changes the limits and copies of the running cluster",
       "value_quota=128MiB", changeClusterSettings},
      {"upgrade", "[finish]", "which versions the nodes have; finish: use what is new, once all are upgraded",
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
         "until it is over, at most TIME or 1h. It is no error then if one is under way, or nothing is to "
         "move"}}},
      {"rebalance plan", "", "what a rebalance would move; changes nothing", "", planRebalance},
      {"rebalance show",
       "[--wait [TIME]] [--watch]",
       "the rebalance that is under way, or the last one",
       "--wait 10m",
       showRebalance,
       {{"--wait", "until none is under way, at most TIME or 1h"}}},
      {"rebalance pause", "", "holds the rebalance that is under way", "", pauseRebalance},
      {"rebalance resume", "", "lets it go on", "", resumeRebalance},
      {"rebalance cancel", "", "ends it; moves that are done stay", "", cancelRebalance},
      {"rebalance settings", "[NAME=VALUE...]", "shows or changes how the cluster rebalances",
       "grace=30s max_moves=4", changeRebalanceSettings},
      {"move", "PARTITION NODE", "makes a node the primary of a partition, and pins it there",
       "partition-7 node-2", movePrimary},
      {"unpin", "PARTITION", "lets the cluster choose the primary again", "partition-7", unpinPrimary},
      {"stores", "[--watch]", "the applications' stores, and what is wrong with them", "", listStores},
      {"promote",
       "PARTITION|--all --lose-writes",
       "goes on without the stores that partitions wait for",
       "partition-7 --lose-writes",
       promote,
       {{"--lose-writes", "you accept the loss of the writes that only those stores have"}}},
      {"adopt",
       "[--above EPOCH]",
       "goes on with the data that the stores have of another cluster",
       "",
       adopt,
       {{"--above", "new epochs are higher than this one, for data without marks"}}},
  };
}

std::vector<Command> whyRows() {
  return {
      {"explain", "SUBJECT [--watch]",
       "why a partition, a node or GROUP/PARTITION is as it is, and what it waits for", "partition-7",
       explainSubject},
      {"simulate",
       "[--remove NODE]... [--add NODE]... [--fail NODE]... [--fail-zone ZONE]... [--all]",
       "what would move, and which data would be at risk; changes nothing",
       "--remove node-3 --add node-5:weight=2,zone=b",
       simulateChanges,
       {{"--remove", "as by clusterkit remove"},
        {"--add", "a new node: ID, or ID:weight=2,zone=b"},
        {"--fail", "the node dies, and does not come back"},
        {"--fail-zone", "all nodes of the zone do"},
        {"--all", "lists all moves, not only ten"}}},
      {"owners",
       "PARTITION [--at TIME]",
       "the last 16 changes of a partition's owners",
       "partition-7 --at 12:03",
       pastOwners,
       {{"--at", "only who had it then: 12:03 by this machine's clock, 10m ago, or 2026-01-31T12:03:00Z"}}},
  };
}

}  // namespace

std::vector<CommandGroup> clusterRows() {
  return {{"Look", lookRows()}, {"Why", whyRows()}, {"Nodes", nodeRows()}, {"Partitions", partitionRows()}};
}

}  // namespace clusterkit::cli
