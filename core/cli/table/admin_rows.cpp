#include "cli/table/command.hpp"

namespace clusterkit::cli {

// In cli/remote
CommandBody closeAccess, listSinks, listTokens, login, logout, newToken, openAccess, pauseSink, plugins,
    reloadSink, replaySink, resumeSink, revokeToken, sendLetter, showAccess, showSink, skipEventOfSink;
// In cli/local
CommandBody checkPlugin, newCertificates, newSecret, newSink, newStore, recover, snapshotInspect,
    snapshotRestore, snapshotSave, storeDump, storeInspect, storeVerify, storeWait;

namespace {

constexpr const char* kStoreSyntax =
    "[FOLDER [PLUGIN]] [--config FILE] {[--set KEY=VALUE]... [--plugin-path FOLDER]...}";
constexpr Flag kLockWait{
    "--lock-wait", "how long the new cluster gives no locks and grants, because holders from before may run"},
    kKeepLevel{"--keep-level", "keeps the feature level, so that older nodes can run"};

std::vector<Flag> withConfiguration(std::vector<Flag> own = {}) {
  own.insert(own.end(), {{"--config", "the node's configuration, which names its folder and its plugins"},
                         {"--set", "a key of that configuration, as for clusterkitd"},
                         {"--plugin-path", "a further folder with plugins"}});
  return own;
}

std::vector<Command> sinkRows() {
  return {
      {"sink list", "[--watch]", "the hook sinks of the asked node, with lag and last error", "", listSinks},
      {"sink show",
       "NAME [--all] [--watch]",
       "one sink, and its dead letters",
       "audit",
       showSink,
       {{"--all", "all dead letters, not only the newest 20"}},
       Words::NoFlags},
      {"sink pause", "NAME", "a sink begins no more deliveries", "audit", pauseSink},
      {"sink resume", "NAME", "a paused or failed sink goes on", "audit", resumeSink},
      {"sink reload", "NAME", "makes a sink anew from the configuration; it keeps its place", "audit",
       reloadSink},
      {"sink skip", "NAME", "gives up the event at which a sink has crashed the node", "audit",
       skipEventOfSink},
      {"sink replay", "NAME SINCE", "a sink goes on with the event after SINCE, back or forwards",
       "audit 100", replaySink},
      {"sink send", "NAME EVENT", "delivers one dead letter again", "audit 70", sendLetter},
  };
}

std::vector<Command> accessRows() {
  return {
      {"login", "",
       "keeps a token for the asked node, read from standard input, for the commands that follow",
       "< admin.token", login},
      {"logout", "", "forgets the token that login has kept", "", logout},
      {"access", "", "whether a token is needed, and how long somebody can change that", "", showAccess},
      {"access close", "", "from now on nobody may do anything without a token", "", closeAccess},
      {"access open", "", "who shows no token may do everything again", "", openAccess},
      {"token new",
       "NAME RULE... [--expires TIME] [--certificate] [--replace]",
       "makes a token and writes it to the output, once; rules are such as nodes=read, values:app/=write and "
       "groups:mail=write",
       "deploy nodes=read values:app/=write --expires 90d",
       newToken,
       {{"--expires", "the token ends after this time"},
        {"--certificate", "no secret: the rules are for the client whose certificate has this name"},
        {"--replace", "gives a name that exists a new secret and these rules"}},
       Words::Names},
      {"token list", "[--watch]", "all tokens and their rules", "", listTokens},
      {"token revoke", "NAME", "the token ends at once", "deploy", revokeToken},
  };
}

std::vector<Command> backupRows() {
  return {
      {"snapshot save",
       "FILE [--local]",
       "a copy of all replicated data, from the running cluster",
       "backup.snap",
       snapshotSave,
       {{"--local", "as the asked node has it, also without a majority"}}},
      {"snapshot inspect",
       "FILE",
       "reads a saved copy and says what is in it; asks no node",
       "backup.snap",
       snapshotInspect,
       {},
       Words::Any,
       Asks::Nobody},
      {"snapshot restore",
       "FILE [FOLDER [NODE]] [--config FILE] {[--dry-run] [--force] [--lock-wait TIME] [--keep-level] "
       "[--keep-nodes FIRST] [--set KEY=VALUE]... [--plugin-path FOLDER]...} [STORE [CONSENSUS]]",
       "a new cluster that begins with a saved copy", "backup.snap --config node-1.ini", snapshotRestore,
       withConfiguration(
           {{"--dry-run", "writes nothing, and says what will be different"},
            {"--force", "also when a node of the copy's cluster may still run"},
            kLockWait,
            kKeepLevel,
            {"--keep-nodes", "all nodes stay members; FIRST is the one that begins with the data"}})},
      {"recover",
       "[FOLDER] [--config FILE] [--as-sole-voter] {[--as-sole-node] [--lock-wait TIME] [--keep-level] "
       "[--set KEY=VALUE]... [--plugin-path FOLDER]...} [STORE [CONSENSUS]]",
       "a stopped survivor becomes the whole cluster; asks no node", "--config node-1.ini --as-sole-voter",
       recover,
       withConfiguration({{"--as-sole-voter", "does it; without this it only shows what would be done"},
                          {"--as-sole-node", "the same, where nodes do not vote"},
                          kLockWait,
                          kKeepLevel}),
       Words::NoFlags, Asks::Nobody},
      {"store inspect", kStoreSyntax, "what the store of a stopped node holds; asks no node",
       "/var/lib/clusterkit", storeInspect, withConfiguration(), Words::Any, Asks::Nobody},
      {"store verify", kStoreSyntax, "reads all of a stopped node's store and says if it is whole",
       "--config node-1.ini", storeVerify, withConfiguration(), Words::Any, Asks::Nobody},
      {"store dump", kStoreSyntax, "the log of a stopped node, entry by entry", "/var/lib/clusterkit",
       storeDump, withConfiguration(), Words::Any, Asks::Nobody},
      {"store wait",
       "PLUGIN [FOLDER] [--wait TIME]",
       "waits until the asked node has changed its store to this one, and is ready",
       "rocksdb /var/lib/clusterkit",
       storeWait,
       {{"--wait", "at most so long; 1h"}},
       Words::NoFlags,
       Asks::Node,
       "With the node's data folder it shows how far the copy is, and ends if that copy is given up."},
  };
}

std::vector<Command> pluginRows() {
  return {
      {"plugins", "[--watch]", "what the asked node has loaded", "", plugins},
      {"check-plugin",
       "[FILE] {[--set KEY=VALUE]... [--wrong-key KEY=VALUE]... [--rule RULE]... [--skip RULE]... [--seed N] "
       "[--component ID] [--timeout TIME] [--junit FILE] [--lenient] [--list]}",
       "tests a plugin against the rules of its kind",
       "build/sink-mail.so --set path=events.jsonl",
       checkPlugin,
       {{"--set", "an option of the plugin"},
        {"--wrong-key", "an option that gives a transport another key"},
        {"--rule", "runs only this rule"},
        {"--skip", "leaves this rule out"},
        {"--seed", "chooses the data and the moments of crashes; 1"},
        {"--component", "which one, where the file has several"},
        {"--timeout", "of one rule; 2m"},
        {"--junit", "also writes the results as JUnit XML"},
        {"--lenient", "skips the rules that older headers do not state"},
        {"--list", "names the rules"}},
       Words::NoFlags,
       Asks::Nobody},
      {"new sink",
       "NAME [--c] [--rust]",
       "writes a project for a hook sink in C++, C or Rust; asks no node",
       "mail --rust",
       newSink,
       {{"--c", "in C"}, {"--rust", "in Rust"}},
       Words::Any,
       Asks::Nobody},
      {"new store",
       "NAME",
       "writes a project for a store of four functions; asks no node",
       "mine",
       newStore,
       {},
       Words::Any,
       Asks::Nobody},
      {"new certificates",
       "FOLDER [NAME[=HOST,...]]... [--client NAME]...",
       "writes an authority and certificates for a test cluster; asks no node",
       "certs node-1=10.0.0.1 --client ann",
       newCertificates,
       {{"--client", "a certificate for a client with this name"}},
       Words::First,
       Asks::Nobody},
      {"new secret",
       "FILE [--add]",
       "writes a secret for cluster.secret_file, or adds one; asks no node",
       "cluster.secret",
       newSecret,
       {{"--add", "adds a secret to the file, for a change of the secret"}},
       Words::NoFlags,
       Asks::Nobody},
  };
}

}  // namespace

std::vector<CommandGroup> adminRows() {
  return {{"Hook sinks", sinkRows()},
          {"Access", accessRows()},
          {"Backups", backupRows()},
          {"Make", pluginRows()}};
}

}  // namespace clusterkit::cli
