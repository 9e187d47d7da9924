#include "cli/table/command.hpp"

namespace clusterkit::cli {

// In cli/values
CommandBody kvDelete, kvExport, kvGet, kvImport, kvList, kvPut, kvWatch, transact;
// In cli/remote
CommandBody announceStart, beginMaintenance, deregisterService, endMaintenance, endSession, failService,
    listLocks, listServices, passService, registerService, resumeLocks, sessions, warnService;
// In cli/groups
CommandBody addTasks, deleteGroup, drainWorker, evictWorker, listGroups, pauseGroup, pinToWorker, removeTasks,
    resumeGroup, setGroup, showGroup, undrainWorker, unpinFromWorker;
// In cli/run
CommandBody lock, work;

namespace {

constexpr Flag kConsulKeys{"--consul", "reads the keys written through Consul's API, a separate key space"};

std::vector<Flag> withConditions(Flag own, Flag second = {}) {
  std::vector<Flag> all{own,
                        {"--cas", "only if the key has this version; 0: only if the key does not exist"},
                        {"--epoch", "only while the grant with this epoch is held"},
                        {"--group", "the group of that grant; default: CLUSTERKIT_GROUP"},
                        {"--partition", "the partition of that grant; default: CLUSTERKIT_PARTITION"},
                        {"--lock", "only while this lock is held"},
                        {"--lock-index", "the fencing token of that lock"}};
  if (second.name != nullptr) all.push_back(second);
  return all;
}

std::vector<Command> valueRows() {
  return {
      {"kv get",
       "KEY [--default VALUE] [--consul]",
       "reads a key (linearizable)",
       "app/color",
       kvGet,
       {{"--default", "prints this for a missing key, so that only an error exits with 1"}, kConsulKeys},
       Words::Any,
       Asks::Node,
       "It prints the raw bytes; at a terminal it adds a final newline. Put a key that looks like a flag "
       "after --."},
      {"kv put",
       "KEY [VALUE] [--cas VERSION] [--ttl TIME] {[--ephemeral] [--epoch N] [--group GROUP] [--partition "
       "NAME] [--lock KEY] [--lock-index N]}",
       "sets a key; without VALUE, reads the value from standard input", "app/color blue --ttl 30s", kvPut,
       withConditions(
           {"--ttl", "the key expires after this time"},
           {"--ephemeral", "after VALUE: renews the TTL (default: 15s) until stopped, then deletes the key"}),
       Words::KeyValue, Asks::Node,
       "Put a key or value that looks like a flag after --, as in: kv put -- KEY --help"},
      {"kv delete",
       "KEY [--cas VERSION] [--prefix] {[--force] [--epoch N] [--group GROUP] [--partition NAME] [--lock "
       "KEY] [--lock-index N]}",
       "deletes a key, or all keys with a prefix", "--prefix tmp/", kvDelete,
       withConditions({"--prefix", "deletes all keys that start with KEY; up to 5000 are deleted atomically"},
                      {"--force", "allows the empty prefix, which matches all keys"})},
      {"kv list",
       "[PREFIX] [--values] [--consul] [--watch]",
       "lists keys with their versions and sizes",
       "app/ --values",
       kvList,
       {{"--values", "includes the values, truncated at a terminal"}, kConsulKeys}},
      {"kv watch",
       "[KEY] [--prefix] {[--cursors] [--from CURSOR] [--follow-members]}",
       "prints the current value of a key, and then each change",
       "--prefix app/",
       kvWatch,
       {{"--prefix", "watches all keys that start with KEY"},
        {"--cursors", "prints a cursor after each whole transaction"},
        {"--from", "continues after this cursor"},
        {"--follow-members", "fails over to the cluster's current members too"}}},
      {"kv export", "[PREFIX]", "exports keys as JSON, in the format of consul kv export", "app/ > app.json",
       kvExport},
      {"kv import",
       "[FILE] [--prefix PREFIX]",
       "imports keys from an export; without FILE, from standard input",
       "app.json --prefix copy/",
       kvImport,
       {{"--prefix", "is prepended to each key"}}},
      {"txn",
       "[FILE]",
       "changes several keys atomically; without FILE, reads standard input",
       R"(<<< $'mod("a") = "12"\n\nput a one\ndel b')",
       transact,
       {},
       Words::Any,
       Asks::Node,
       R"(The input is the JSON of POST /v1/kv, or lines as for etcdctl txn. First come conditions: mod("KEY") = "VERSION", )"
       R"(create("KEY") = "0" (absent), create("KEY") > "0" (present). Operations follow an empty line: put KEY VALUE [--ttl TIME], )"
       R"(del KEY [--prefix], get KEY. If a condition fails, nothing changes, and the exit code is 1.)"},
  };
}

Command checkReportRow(const char* name, const char* about, CommandBody* run) {
  return {name,
          "NAME [--id ID] [--check ID] [--note TEXT] {[--node NODE]}",
          about,
          "web",
          run,
          {{"--id", "the instance ID; default: NAME"},
           {"--check", "the check, if the service has several TTL checks"},
           {"--note", "the text to show as the check's output"},
           {"--node", "the instance's node; default: the node you connect to"}},
          Words::Names,
          Asks::Node,
          "Connect to the instance's node, or name it with --node. A cluster-wide instance needs neither."};
}

std::vector<Command> serviceRows() {
  return {
      {"service list", "[NAME] [--watch]", "lists all services, or the instances of one", "web",
       listServices},
      {"service register",
       "NAME [--port PORT] [--http URL] {[--tcp HOST:PORT] [--grpc HOST:PORT/SERVICE] [--ttl TIME] "
       "[--script PROGRAM] [--interval TIME] [--timeout TIME] [--deregister-after TIME] "
       "[--successes-before-passing N] [--failures-before-warning N] [--failures-before-critical N] "
       "[--output-bytes N] [--no-redirects] [--tls] [--server-name NAME] [--any-certificate] [--id ID] "
       "[--cluster-wide] [--node NODE] [--host HOST] [--tag TAG]... [--meta KEY=VALUE]...}",
       "registers a service instance",
       "web --port 3000 --http http://127.0.0.1:3000/health",
       registerService,
       {{"--port", "the port that clients connect to"},
        {"--http", "adds an HTTP check of this URL"},
        {"--tcp", "adds a TCP check"},
        {"--grpc", "adds a gRPC health check"},
        {"--ttl", "adds a TTL check: the service must report within this time (service pass)"},
        {"--script", "adds a check that runs this program"},
        {"--interval", "interval between checks; default: 10s"},
        {"--timeout", "timeout of one check; default: 10s"},
        {"--deregister-after", "deregisters the service after it has been critical for this long"},
        {"--successes-before-passing", "consecutive successes before passing; default: 1"},
        {"--failures-before-warning", "consecutive failures before warning"},
        {"--failures-before-critical", "consecutive failures before critical; default: 1"},
        {"--output-bytes", "bytes of a check's output to keep; default: 4096"},
        {"--no-redirects", "--http does not follow redirects"},
        {"--tls", "--tcp and --grpc use TLS"},
        {"--server-name", "the name that the certificate must have"},
        {"--any-certificate", "the check skips certificate verification"},
        {"--id", "the instance ID; default: NAME, or NAME@HOST:PORT with --cluster-wide"},
        {"--cluster-wide", "the ID is unique in the cluster, as behind a load balancer; needs --host"},
        {"--node", "the instance's node; default: the node you connect to"},
        {"--host", "the host that clients connect to; default: the node's host"},
        {"--tag", "a tag by which clients select instances; may be repeated"},
        {"--meta", "a metadata entry; may be repeated"}},
       Words::Names},
      {"service deregister",
       "NAME [--id ID] [--node NODE]",
       "deregisters a service instance",
       "web",
       deregisterService,
       {{"--id", "the instance ID; default: NAME"},
        {"--node", "the instance's node; default: the node you connect to"}},
       Words::Names},
      checkReportRow("service pass", "reports a service's TTL check as passing", passService),
      checkReportRow("service warn", "reports a service's TTL check as warning", warnService),
      checkReportRow("service fail", "reports a service's TTL check as critical", failService),
  };
}

std::vector<Command> deployRows() {
  constexpr Flag id{"--id", "the instance ID; default: NAME"};
  constexpr Flag node{"--node", "the instance's node; default: the node you connect to"};
  return {
      {"service maintenance",
       "NAME [--wait [TIME]] {[--reason TEXT] [--id ID] [--node NODE]}",
       "takes an instance out of service",
       "kv --wait",
       beginMaintenance,
       {{"--wait", "waits until a followed service has no primaries; default: 1h"},
        {"--reason", "a note that is shown with the instance"},
        id,
        node},
       Words::Names},
      {"service resume",
       "NAME [--wait [TIME]] {[--id ID] [--node NODE]}",
       "ends the maintenance of an instance",
       "kv --wait",
       endMaintenance,
       {{"--wait", "waits until a followed service passes and is in sync; default: 1h"}, id, node},
       Words::Names},
      {"service starting",
       "NAME [--complete] [--marker FILE] {[--wait TIME] [--id ID] [--node NODE]}",
       "announces a start, and whether the server has its data",
       "kv",
       announceStart,
       {{"--complete", "it still has every write that it acknowledged"},
        {"--marker", "it is complete if FILE, among its data, is as its last start left it"},
        {"--wait", "how long to wait for the cluster; default: 1m"},
        id,
        node},
       Words::Names},
  };
}

std::vector<Command> lockRows() {
  return {
      {"lock",
       "KEY [--ttl 15s] [--wait TIME] -- COMMAND...",
       "runs a command while holding a lock",
       "jobs/backup --wait 1m -- ./backup.sh",
       lock,
       {{"--ttl", "the lock expires after this long without renewal"},
        {"--wait", "exits with code 124 after this time; default: waits indefinitely"}},
       Words::Names,
       Asks::Node,
       "Everything after -- belongs to COMMAND, including --help."},
      {"sessions", "[--watch]", "lists the sessions and their TTLs", "", sessions},
      {"session end", "ID", "ends a session; its locks are free after its lock delay",
       "5c0f3a9e-1b2c-4d5e-8f90-a1b2c3d4e5f6", endSession},
      {"locks", "[--watch]", "lists the held locks and their sessions", "", listLocks},
      {"locks resume", "", "grants locks again after a restore; run it once no earlier holder is running", "",
       resumeLocks},
  };
}

Command workRow() {
  return {"work",
          "GROUP [--partitions N] [--id ID] [--ttl 10s] {[--weight 1] [--advertise HOST:PORT] [--zone ZONE] "
          "[--max-partitions N] [--progress-timeout TIME] [--stop-timeout 30s] [--node HOST:PORT]...} -- "
          "COMMAND...",
          "joins a worker group, and runs a command for each assigned partition",
          "mail --partitions 8 -- ./send-mail.sh",
          work,
          {{"--partitions", "creates the group with this many partitions if it does not exist"},
           {"--id", "the name of this worker"},
           {"--ttl", "lease duration: after a crash, its partitions stay unassigned for this long"},
           {"--weight", "its share relative to other workers"},
           {"--advertise", "where routers reach this worker"},
           {"--zone", "the zone of this worker"},
           {"--max-partitions", "the most partitions that this worker takes"},
           {"--progress-timeout", "a command fails unless it touches $CLUSTERKIT_PROGRESS_FILE this often"},
           {"--stop-timeout", "time from SIGTERM to SIGKILL when a partition is released"},
           {"--node", "a fallback node; replaces the nodes that the cluster lists"}},
          Words::Names,
          Asks::Node,
          "COMMAND gets CLUSTERKIT_PARTITION, CLUSTERKIT_PARTITION_COUNT and CLUSTERKIT_EPOCH. Everything "
          "after -- belongs to it, "
          "including --help."};
}

std::vector<Command> workerControlRows() {
  return {
      {"group drain", "GROUP WORKER", "moves all partitions away from a worker", "mail pod-1", drainWorker},
      {"group undrain", "GROUP WORKER", "cancels the drain of a worker", "mail pod-1", undrainWorker},
      {"group evict", "GROUP WORKER", "stops renewing a worker's lease", "mail pod-1", evictWorker},
      {"group pin", "GROUP PARTITION WORKER", "pins a partition or a task to one worker",
       "mail partition-3 pod-1", pinToWorker},
      {"group unpin", "GROUP PARTITION", "removes a pin", "mail partition-3", unpinFromWorker},
      {"group pause", "GROUP", "stops all work of a group; its workers stay", "mail", pauseGroup},
      {"group resume", "GROUP", "ends a pause, or the wait after a restore once no earlier worker is running",
       "mail", resumeGroup},
  };
}

std::vector<Command> workerRows() {
  const Flag file{"--file", "a file with one task per line; - is standard input"};
  std::vector<Command> rows{
      workRow(),
      {"group list", "[PREFIX] [--watch]", "lists the worker groups and their unassigned partitions", "",
       listGroups},
      {"group show",
       "GROUP [--all] [--watch]",
       "shows a group's settings, workers and partitions",
       "mail",
       showGroup,
       {{"--all", "shows long tables in full"}}},
      {"group set",
       "GROUP {[--partitions N] [--tasks TASK,...] [--file FILE] [--force]} [NAME=VALUE...]",
       "creates or changes a group",
       "mail --partitions 8 grace=30s",
       setGroup,
       {{"--partitions", "the number of partitions"},
        {"--tasks", "the complete list of tasks"},
        file,
        {"--force", "with the present --partitions, ends a split; two workers may then serve one key"}},
       Words::Any,
       Asks::Node,
       "The settings are grace, delay, max_ttl, release_timeout, tolerance and allow_empty."},
      {"group add",
       "GROUP [TASK...] [--file FILE]",
       "adds tasks; without any, one from each line of standard input",
       "reports acme globex",
       addTasks,
       {file}},
      {"group remove",
       "GROUP [TASK...] [--file FILE]",
       "removes tasks; without any, one from each line of standard input",
       "reports acme",
       removeTasks,
       {file}},
      {"group delete",
       "GROUP [--force]",
       "deletes a group",
       "mail",
       deleteGroup,
       {{"--force", "evicts its workers"}}},
  };
  const std::vector<Command> controls = workerControlRows();
  rows.insert(rows.end(), controls.begin(), controls.end());
  return rows;
}

}  // namespace

std::vector<CommandGroup> dataRows() {
  return {{"Key-value", valueRows()},
          {"Services", serviceRows()},
          {"Deploys", deployRows()},
          {"Locks", lockRows()},
          {"Workers", workerRows()}};
}

}  // namespace clusterkit::cli
