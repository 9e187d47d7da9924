#include "cli/table/command.hpp"

namespace clusterkit::cli {

// In cli/remote
CommandBody closeAccess, listSinks, listTokens, login, logout, newToken, openAccess, pauseSink, plugins,
    reloadSink, replaySink, resumeSink, retireSink, revokeToken, sendLetter, showAccess, showSink,
    skipEventOfSink;
// In cli/local
CommandBody checkPlugin, newCertificates, newSecret, newSink, newStore, recover, snapshotInspect,
    snapshotRestore, snapshotSave, storeDump, storeInspect, storeVerify, storeWait;

namespace {

constexpr const char* kStoreSyntax =
    "[DIR [PLUGIN]] [--config FILE]... {[--set KEY=VALUE]... [--plugin-path DIR]...}";
constexpr Flag kLockWait{
    "--lock-wait",
    "how long the new cluster grants no locks or partitions, because earlier holders may still run"},
    kKeepLevel{"--keep-level", "keeps the feature level, but at least 7, so that nodes of 0.8 can run"};

std::vector<Flag> withConfiguration(std::vector<Flag> own = {}) {
  own.insert(own.end(),
             {{"--config", "the node's configuration file, which names its data directory and plugins"},
              {"--set", "sets a configuration key, as for clusterkitd"},
              {"--plugin-path", "an additional plugin directory"}});
  return own;
}

std::vector<Command> sinkRows() {
  return {
      {"sink list", "[--watch]", "lists the node's hook sinks and programs with their lag and last error", "",
       listSinks},
      {"sink show",
       "NAME [--all] [--node ID] [--watch]",
       "shows a sink and its dead letters on all nodes",
       "audit",
       showSink,
       {{"--all", "shows all dead letters, not only the oldest 20"},
        {"--node", "shows only the dead letters of this node"}}},
      {"sink pause", "NAME", "pauses a sink's deliveries", "audit", pauseSink},
      {"sink resume", "NAME", "resumes a paused or failed sink", "audit", resumeSink},
      {"sink reload", "NAME", "recreates a sink from the configuration, keeping its cursor", "audit",
       reloadSink},
      {"sink skip", "NAME", "skips the event that is being retried, or that crashed the node", "audit",
       skipEventOfSink},
      {"sink retire",
       "NAME",
       "gives up the events of a removed sink, or forgets a program that is down",
       "audit",
       retireSink,
       {},
       Words::Any,
       Asks::Node,
       "If the node keeps events for a sink NAME whose section is missing, this deletes them on that node. "
       "Otherwise "
       "it forgets the program NAME on all nodes where it is down, so that nothing waits for it."},
      {"sink replay", "NAME SINCE", "moves a sink's cursor back or forward, to the event after SINCE",
       "audit 100", replaySink},
      {"sink send",
       "NAME [EVENT] [--all] [--from EVENT] [--node ID] [--force]",
       "redelivers dead letters",
       "audit 70",
       sendLetter,
       {{"--all", "redelivers the dead letters of all nodes, the oldest first, until one fails"},
        {"--from", "leaves out the dead letters before this event"},
        {"--node", "redelivers only the dead letters of this node"},
        {"--force", "continues although a node that may have older ones is silent"}}},
  };
}

std::vector<Command> accessRows() {
  return {
      {"login", "", "reads a token from standard input and saves it for later commands to this cluster",
       "< admin.token", login},
      {"logout", "", "removes the token saved by login", "", logout},
      {"access", "",
       "shows whether the cluster is protected, open or closed, and when the last admin token expires", "",
       showAccess},
      {"access close", "", "enables authentication: every request needs a token", "", closeAccess},
      {"access open", "", "gives every client full access without a token", "", openAccess},
      {"token new",
       "NAME RULE... [--expires TIME] [--certificate] [--replace] [--overlap TIME]",
       "creates a token and prints it once; each RULE is a permission such as nodes=read, values:app/=write, "
       "services:web=write or groups:mail=write",
       "deploy nodes=read values:app/=write --expires 90d",
       newToken,
       {{"--expires", "the token expires after this time"},
        {"--certificate", "no secret: the permissions apply to the client certificate with this name"},
        {"--replace", "replaces the secret and the permissions of an existing token"},
        {"--overlap", "with --replace: the former secret keeps working for this time"}},
       Words::Names},
      {"token list", "[--watch]", "lists all tokens and their permissions", "", listTokens},
      {"token revoke", "NAME", "revokes a token immediately", "deploy", revokeToken},
      {"new certificates",
       "DIR [NAME[=HOST,...]]... [--client NAME]...",
       "generates test certificates, and a CA unless DIR has one; works offline",
       "certs node-1=10.0.0.1 --client ann",
       newCertificates,
       {{"--client", "also generates a client certificate with this name"}},
       Words::Any,
       Asks::Nobody},
      {"new secret",
       "FILE [--add]",
       "generates a secret for cluster.secret_file; works offline",
       "cluster.secret",
       newSecret,
       {{"--add", "adds a secret to the file, to rotate the secret"}},
       Words::Any,
       Asks::Nobody},
  };
}

std::vector<Command> backupRows() {
  return {
      {"snapshot save",
       "FILE [--local]",
       "saves a snapshot of all replicated data from the running cluster",
       "backup.snap",
       snapshotSave,
       {{"--local", "saves this node's own state, even without a quorum"}}},
      {"snapshot inspect",
       "FILE",
       "shows the contents of a saved snapshot; works offline",
       "backup.snap",
       snapshotInspect,
       {},
       Words::Any,
       Asks::Nobody},
      {"snapshot restore",
       "FILE [DIR [NODE]] [--config FILE]... {[--dry-run] [--drill] [--force] [--lock-wait TIME] "
       "[--keep-level] [--keep-nodes FIRST] [--set KEY=VALUE]... [--plugin-path DIR]...} [STORE [CONSENSUS]]",
       "bootstraps a new cluster from a saved snapshot", "backup.snap --config node-1.ini", snapshotRestore,
       withConfiguration(
           {{"--dry-run", "writes nothing, and shows what would change"},
            {"--drill", "restores as an unrelated cluster, which cannot replace the original"},
            {"--force", "restores even if a node of the original cluster may still run"},
            kLockWait,
            kKeepLevel,
            {"--keep-nodes", "keeps all nodes as members; FIRST is the node that starts with the data"}})},
      {"recover",
       "[DIR] [--config FILE]... [--as-sole-voter] {[--as-sole-node] [--old-copy] [--force] "
       "[--lock-wait TIME] [--keep-level] [--set KEY=VALUE]... [--plugin-path DIR]...} [STORE [CONSENSUS]]",
       "turns a stopped survivor into a single-node cluster", "--config node-1.ini --as-sole-voter", recover,
       withConfiguration(
           {{"--as-sole-voter", "performs the recovery; without it, only shows the plan"},
            {"--as-sole-node", "the same, for a consensus plugin in which nodes do not vote"},
            {"--old-copy", "recovers a cluster's only node, whose directory was put back from a copy"},
            {"--force", "recovers even if a node of the original cluster may still run"},
            kLockWait,
            kKeepLevel})},
  };
}

std::vector<Command> storageRows() {
  return {
      {"store inspect", kStoreSyntax, "summarizes the storage of a stopped node; works offline",
       "/var/lib/clusterkit", storeInspect, withConfiguration(), Words::Any, Asks::Nobody},
      {"store verify", kStoreSyntax, "verifies that the storage of a stopped node is intact",
       "--config node-1.ini", storeVerify, withConfiguration(), Words::Any, Asks::Nobody},
      {"store dump", kStoreSyntax, "prints the log of a stopped node, entry by entry", "/var/lib/clusterkit",
       storeDump, withConfiguration(), Words::Any, Asks::Nobody},
      {"store wait",
       "PLUGIN [DIR] [--wait TIME]",
       "waits until the node has migrated to this storage plugin and is ready",
       "rocksdb /var/lib/clusterkit",
       storeWait,
       {{"--wait", "maximum wait; default: 1h"}},
       Words::Any,
       Asks::Node,
       "Given the node's data directory, it shows the progress of the copy, and exits if the copy is "
       "abandoned."},
  };
}

std::vector<Command> pluginRows() {
  return {
      {"plugins", "[--watch]", "lists the plugins that the node has loaded", "", plugins},
      {"check-plugin",
       "[FILE] {[--set KEY=VALUE]... [--wrong-key KEY=VALUE]... [--rule RULE]... [--skip RULE]... [--seed N] "
       "[--component ID] [--timeout TIME] [--junit FILE] [--list]}",
       "tests a plugin against the rules of its kind",
       "build/sink-mail.so --set path=events.jsonl",
       checkPlugin,
       {{"--set", "sets a plugin option"},
        {"--wrong-key", "a plugin option that gives a transport a wrong key"},
        {"--rule", "runs only this rule"},
        {"--skip", "skips this rule"},
        {"--seed", "seed for the test data and crash points; default: 1"},
        {"--component", "the component to test, if the file has several"},
        {"--timeout", "timeout per rule; default: 2m"},
        {"--junit", "also writes the results as JUnit XML"},
        {"--list", "lists the rules"}},
       Words::Any,
       Asks::Nobody},
      {"new sink",
       "NAME [--c] [--rust]",
       "generates a hook sink project in C++, C or Rust; works offline",
       "mail --rust",
       newSink,
       {{"--c", "in C"}, {"--rust", "in Rust"}},
       Words::Any,
       Asks::Nobody},
      {"new store",
       "NAME",
       "generates a storage plugin project; works offline",
       "mine",
       newStore,
       {},
       Words::Any,
       Asks::Nobody},
  };
}

}  // namespace

std::vector<CommandGroup> adminRows() {
  return {{"Hook sinks", sinkRows()},
          {"Security", accessRows()},
          {"Backups", backupRows()},
          {"Storage", storageRows()},
          {"Plugins", pluginRows()}};
}

}  // namespace clusterkit::cli
