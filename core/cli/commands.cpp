#include "cli/commands.hpp"

namespace clusterkit::cli {

// In cli/remote
CommandBody adopt, changeClusterSettings, changeRebalanceSettings, check, closeAccess, deregisterService,
    drain, endSession, events, kvDelete, kvGet, kvList, kvPut, listServices, listStores, listTokens, login,
    logout, lookup, newToken, nodes, openAccess, partitions, plugins, promote, rebalance, registerService,
    reload, removeNode, resumeLocks, revokeToken, sessions, showAccess, status, transfer, undrain, upgrade,
    waitUntilReady;
CommandBody movePrimary, unpinPrimary;
// In cli/groups
CommandBody addTasks, deleteGroup, drainWorker, evictWorker, listGroups, pinToWorker, removeTasks,
    resumeGroup, setGroup, showGroup, undrainWorker, unpinFromWorker;
// In cli/run
CommandBody lock, work;
// In cli/local
CommandBody checkPlugin, newCertificates, newSecret, newSink, newStore, recover, snapshotInspect,
    snapshotRestore, snapshotSave, storeDump, storeInspect, storeVerify;

constexpr const char* kStoreSyntax =
    "[FOLDER [PLUGIN]] [--config FILE] {[--set KEY=VALUE]... [--plugin-path FOLDER]...}";

// In the order of the help text.
constexpr Command kCommands[] = {
    {"check", "", "asks every node: is all well, and what should I do?", check},
    {"status", "", "what the asked node is and how far it is", status},
    {"wait", "[TIME]", "waits until the asked node is ready, 30s if no TIME is given; 0s only asks",
     waitUntilReady},
    {"nodes", "", "all nodes", nodes},
    {"partitions", "", "all partitions and their owners", partitions},
    {"lookup", "KEY [--group GROUP]", "the partition of a key and its owners, or its worker in a group",
     lookup, Words::OneKey},
    {"login", "", "keeps a token for the asked node, read from standard input, for the commands that follow",
     login},
    {"logout", "", "forgets that token", logout},
    {"kv get", "KEY", "a replicated value, linearizable", kvGet},
    {"kv put",
     "KEY [VALUE] [--cas VERSION] {[--epoch N] [--group GROUP] [--partition NAME] [--lock KEY] [--lock-index "
     "N]}",
     "sets a value; without VALUE, from standard input", kvPut, Words::Keys},
    {"kv delete",
     "KEY [--cas VERSION] {[--epoch N] [--group GROUP] [--partition NAME] [--lock KEY] [--lock-index N]}",
     "deletes a value", kvDelete, Words::Keys},
    {"kv list", "[PREFIX]", "keys with versions and sizes", kvList},
    {"service list", "[NAME]", "all services, or the instances of one", listServices},
    {"service register",
     "NAME [--port PORT] [--http URL] {[--tcp HOST:PORT] [--grpc HOST:PORT/SERVICE] [--ttl TIME] "
     "[--script PROGRAM] [--interval TIME] [--timeout TIME] [--deregister-after TIME] "
     "[--successes-before-passing N] [--failures-before-warning N] [--failures-before-critical N] "
     "[--output-bytes N] [--no-redirects] [--tls] [--server-name NAME] [--any-certificate] [--id ID] "
     "[--node NODE] [--host HOST] [--tag TAG]... [--meta KEY=VALUE]...}",
     "makes a service known; without NAME it names all options", registerService, Words::Names},
    {"service deregister", "NAME [--id ID] [--node NODE]", "removes a service", deregisterService,
     Words::Names},
    {"lock", "KEY [--ttl 15s] [--wait TIME] -- COMMAND...", "runs a command while it holds a lock", lock,
     Words::Names},
    {"work",
     "GROUP [--partitions N] [--id ID] [--ttl 10s] {[--weight 1] [--advertise HOST:PORT] [--zone ZONE] "
     "[--stop-timeout 30s] [--node HOST:PORT]...} -- COMMAND...",
     "runs a command for each partition that it gets; without GROUP it names all options", work,
     Words::Names},
    {"sessions", "", "who may hold locks, and for how long without a sign of life", sessions},
    {"session end", "ID", "ends a session, and releases its locks", endSession},
    {"locks resume", "", "after a restore: gives locks again, because no holder from before runs",
     resumeLocks},
    {"group list", "[PREFIX]", "groups of workers, and how many partitions have none", listGroups,
     Words::NoFlags},
    {"group show", "GROUP [--all]", "its settings, workers and partitions; --all: long tables whole",
     showGroup, Words::NoFlags},
    {"group set", "GROUP {[--partitions N] [--tasks TASK,...] [--file FILE]} [NAME=VALUE...]",
     "makes or changes a group; --partitions N, or all its tasks by --tasks A,B or --file FILE", setGroup,
     Words::NoFlags},
    {"group add", "GROUP [TASK...] [--file FILE]",
     "adds tasks; without any, one from each line of standard input", addTasks, Words::NoFlags},
    {"group remove", "GROUP [TASK...] [--file FILE]", "removes tasks, which are given in the same way",
     removeTasks, Words::NoFlags},
    {"group delete", "GROUP [--force]", "deletes a group; --force evicts its workers", deleteGroup,
     Words::NoFlags},
    {"group drain", "GROUP WORKER", "moves all partitions away from a worker", drainWorker, Words::NoFlags},
    {"group undrain", "GROUP WORKER", "takes that back", undrainWorker, Words::NoFlags},
    {"group evict", "GROUP WORKER", "renews its lease no more", evictWorker, Words::NoFlags},
    {"group pin", "GROUP PARTITION WORKER", "keeps a partition or a task with one worker", pinToWorker,
     Words::Any},
    {"group unpin", "GROUP PARTITION", "takes that back", unpinFromWorker, Words::Any},
    {"group resume", "GROUP", "after a restore: grants again, because no worker from before runs",
     resumeGroup, Words::NoFlags},
    {"settings", "[NAME=VALUE...]", "shows or changes the limits and copies of the running cluster",
     changeClusterSettings},
    // Before "rebalance", which takes every other word.
    {"rebalance settings", "[NAME=VALUE...]", "shows or changes how the cluster rebalances",
     changeRebalanceSettings},
    {"rebalance", "[start|plan|show|pause|resume|cancel]", "moves partitions until each node has its share",
     rebalance},
    {"move", "PARTITION NODE", "makes a node the primary of a partition, and pins it there", movePrimary},
    {"unpin", "PARTITION", "lets the cluster choose the primary again", unpinPrimary},
    {"drain", "NODE [--dry-run]", "moves everything away from a node; --dry-run: what will be left then",
     drain},
    {"undrain", "NODE", "takes a drain back", undrain},
    {"remove", "NODE", "takes a node out of the cluster for good", removeNode},
    {"stores", "", "the applications' stores, and what is wrong with them", listStores},
    {"promote", "PARTITION|--all --lose-writes", "goes on without the stores that partitions wait for",
     promote},
    {"adopt", "[--above EPOCH]", "goes on with the data that the stores have of another cluster", adopt},
    {"transfer", "[NODE]", "hands leadership over", transfer},
    {"reload", "", "the asked node takes its configuration as it is now", reload},
    {"access close", "", "from now on nobody may do anything without a token", closeAccess},
    {"access open", "", "who shows no token may do everything again", openAccess},
    {"access", "", "whether a token is needed, and how long somebody can change that", showAccess},
    {"token new", "NAME RULE... [--expires TIME] [--certificate] [--replace]",
     "makes a token and writes it to the output, once; rules are such as nodes=read, values:app/=write and "
     "groups:mail=write",
     newToken, Words::Names},
    {"token list", "", "all tokens and their rules", listTokens},
    {"token revoke", "NAME", "the token ends at once", revokeToken},
    {"events", "[--follow] [SINCE] [TYPE,...]", "what happened, and with --follow what happens next", events},
    {"snapshot save", "FILE [--local]", "a copy of all replicated data, from the running cluster",
     snapshotSave},
    {"snapshot inspect", "FILE", "reads such a copy and says what is in it; asks no node", snapshotInspect,
     Words::Any, Asks::Nobody},
    {"snapshot restore",
     "FILE [FOLDER [NODE]] [--config FILE] {[--dry-run] [--force] [--lock-wait TIME] [--keep-level] "
     "[--keep-nodes FIRST] [--set KEY=VALUE]... [--plugin-path FOLDER]...} [STORE [CONSENSUS]]",
     "a new cluster that begins with it; --dry-run, --force, --lock-wait TIME, --keep-level, --keep-nodes "
     "FIRST",
     snapshotRestore},
    {"store inspect", kStoreSyntax, "what the store of a stopped node holds; asks no node", storeInspect,
     Words::Any, Asks::Nobody},
    {"store verify", kStoreSyntax, "reads all of a stopped node's store and says if it is whole", storeVerify,
     Words::Any, Asks::Nobody},
    {"store dump", kStoreSyntax, "the log of a stopped node, entry by entry", storeDump, Words::Any,
     Asks::Nobody},
    {"recover",
     "[FOLDER] [--config FILE] [--as-sole-voter] {[--as-sole-node] [--lock-wait TIME] [--keep-level] "
     "[--set KEY=VALUE]... [--plugin-path FOLDER]...} [STORE [CONSENSUS]]",
     "a stopped survivor becomes the whole cluster; --lock-wait TIME, --keep-level; asks no node", recover,
     Words::NoFlags, Asks::Nobody},
    {"upgrade", "[finish]", "which versions the nodes have; finish: use what is new, once all are upgraded",
     upgrade},
    {"plugins", "", "what the asked node has loaded", plugins},
    {"check-plugin",
     "[FILE] {[--set KEY=VALUE]... [--wrong-key KEY=VALUE]... [--rule RULE]... [--skip RULE]... [--seed N] "
     "[--component ID] [--timeout TIME] [--junit FILE] [--lenient] [--list]}",
     "tests a plugin against the rules of its kind; without FILE it names all options", checkPlugin,
     Words::NoFlags, Asks::Nobody},
    {"new sink", "NAME [--c] [--rust]", "writes a project for a hook sink in C++, C or Rust; asks no node",
     newSink, Words::Any, Asks::Nobody},
    {"new store", "NAME", "writes a project for a store of four functions; asks no node", newStore,
     Words::Any, Asks::Nobody},
    {"new certificates", "FOLDER [NAME[=HOST,...]]... [--client NAME]...",
     "writes an authority and certificates for a test cluster; asks no node", newCertificates, Words::First,
     Asks::Nobody},
    {"new secret", "FILE [--add]", "writes a secret for cluster.secret_file, or adds one; asks no node",
     newSecret, Words::NoFlags, Asks::Nobody},
};

std::span<const Command> commands() { return kCommands; }

}  // namespace clusterkit::cli
