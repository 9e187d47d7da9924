#include "cli/table/command.hpp"

namespace clusterkit::cli {

// In cli/values
CommandBody kvDelete, kvExport, kvGet, kvImport, kvList, kvPut, kvWatch, transact;
// In cli/remote
CommandBody deregisterService, endSession, listServices, registerService, resumeLocks, sessions;
// In cli/groups
CommandBody addTasks, deleteGroup, drainWorker, evictWorker, listGroups, pinToWorker, removeTasks,
    resumeGroup, setGroup, showGroup, undrainWorker, unpinFromWorker;
// In cli/run
CommandBody lock, work;

namespace {

std::vector<Flag> withConditions(Flag own, Flag second = {}) {
  std::vector<Flag> all{own,
                        {"--cas", "only if the value has this version; 0: only if there is none"},
                        {"--epoch", "only while the grant with this epoch is held"},
                        {"--group", "the group of that grant; else CLUSTERKIT_GROUP"},
                        {"--partition", "the partition of that grant; else CLUSTERKIT_PARTITION"},
                        {"--lock", "only while this lock is held"},
                        {"--lock-index", "the fencing number of that lock"}};
  if (second.name != nullptr) all.push_back(second);
  return all;
}

std::vector<Command> valueRows() {
  return {
      {"kv get",
       "KEY",
       "a replicated value, linearizable",
       "app/color",
       kvGet,
       {},
       Words::Keys,
       Asks::Node,
       "It prints the bytes as they are, also at a terminal. A key that looks like a flag stands behind --."},
      {"kv put",
       "KEY [VALUE] [--cas VERSION] [--ttl TIME] {[--epoch N] [--group GROUP] [--partition NAME] [--lock "
       "KEY] [--lock-index N]}",
       "sets a value; without VALUE, from standard input", "app/color blue --ttl 30s", kvPut,
       withConditions({"--ttl", "the value is deleted after this time"}), Words::Keys, Asks::Node,
       "A key or value that looks like a flag stands behind --, as in: kv put -- KEY --help"},
      {"kv delete",
       "KEY [--cas VERSION] [--prefix] {[--force] [--epoch N] [--group GROUP] [--partition NAME] [--lock "
       "KEY] [--lock-index N]}",
       "deletes a value, or all with a prefix", "--prefix tmp/", kvDelete,
       withConditions({"--prefix", "all values whose keys begin with KEY; up to 5000 go in one step"},
                      {"--force", "allows the empty prefix, which is all values"}),
       Words::Keys},
      {"kv list",
       "[PREFIX] [--values] [--watch]",
       "keys with versions and sizes",
       "app/ --values",
       kvList,
       {{"--values", "with the values; a terminal gets the beginning of each"}}},
      {"kv watch",
       "[KEY] [--prefix]",
       "the present value, and then each change",
       "--prefix app/",
       kvWatch,
       {{"--prefix", "all values whose keys begin with KEY"}}},
      {"kv export", "[PREFIX]", "writes values as JSON, in the format of consul kv export", "app/ > app.json",
       kvExport},
      {"kv import",
       "[FILE] [--prefix PREFIX]",
       "sets the values of such an export; without FILE, from standard input",
       "app.json --prefix copy/",
       kvImport,
       {{"--prefix", "goes before each key"}},
       Words::NoFlags},
      {"txn",
       "[FILE]",
       "changes several values, all or nothing; without FILE, from standard input",
       R"(<<< $'mod("a") = "12"\n\nput a one\ndel b')",
       transact,
       {},
       Words::NoFlags,
       Asks::Node,
       R"(The input is the JSON of POST /v1/kv, or lines as for etcdctl txn. First come conditions: mod("KEY") = "VERSION", )"
       R"(create("KEY") = "0" (absent), create("KEY") > "0" (present). Operations follow an empty line: put KEY VALUE [--ttl TIME], )"
       R"(del KEY [--prefix], get KEY. If a condition fails, nothing changes, and the exit code is 1.)"},
  };
}

std::vector<Command> serviceRows() {
  return {
      {"service list", "[NAME] [--watch]", "all services, or the instances of one", "web", listServices},
      {"service register",
       "NAME [--port PORT] [--http URL] {[--tcp HOST:PORT] [--grpc HOST:PORT/SERVICE] [--ttl TIME] "
       "[--script PROGRAM] [--interval TIME] [--timeout TIME] [--deregister-after TIME] "
       "[--successes-before-passing N] [--failures-before-warning N] [--failures-before-critical N] "
       "[--output-bytes N] [--no-redirects] [--tls] [--server-name NAME] [--any-certificate] [--id ID] "
       "[--node NODE] [--host HOST] [--tag TAG]... [--meta KEY=VALUE]...}",
       "makes a service known",
       "web --port 3000 --http http://127.0.0.1:3000/health",
       registerService,
       {{"--port", "where clients connect to"},
        {"--http", "a check that gets this URL"},
        {"--tcp", "a check that connects"},
        {"--grpc", "a check by gRPC's health protocol"},
        {"--ttl", "a check that the service must report to within this time"},
        {"--script", "a check that runs this program"},
        {"--interval", "between two checks; 10s"},
        {"--timeout", "of one check; 10s"},
        {"--deregister-after", "removes the service when it is critical for so long"},
        {"--successes-before-passing", "good results in a row; 1"},
        {"--failures-before-warning", "bad results in a row"},
        {"--failures-before-critical", "bad results in a row; 1"},
        {"--output-bytes", "how much of a check's output is kept; 4096"},
        {"--no-redirects", "--http follows none"},
        {"--tls", "--tcp and --grpc use TLS"},
        {"--server-name", "the name that the certificate must have"},
        {"--any-certificate", "the check accepts every certificate"},
        {"--id", "of this instance; else NAME"},
        {"--node", "the node that it belongs to; else the asked one"},
        {"--host", "where clients connect to; else the node's host"},
        {"--tag", "a word for clients; may be repeated"},
        {"--meta", "an entry for clients; may be repeated"}},
       Words::Names},
      {"service deregister",
       "NAME [--id ID] [--node NODE]",
       "removes a service",
       "web",
       deregisterService,
       {{"--id", "of the instance; else NAME"},
        {"--node", "the node that it belongs to; else the asked one"}},
       Words::Names},
  };
}

std::vector<Command> lockRows() {
  return {
      {"lock",
       "KEY [--ttl 15s] [--wait TIME] -- COMMAND...",
       "runs a command while it holds a lock",
       "jobs/backup --wait 1m -- ./backup.sh",
       lock,
       {{"--ttl", "the lock ends when this process is silent for so long"},
        {"--wait", "gives up after this time, with exit code 124; else it waits without end"}},
       Words::Names,
       Asks::Node,
       "All behind -- belongs to COMMAND, also --help."},
      {"sessions", "[--watch]", "who may hold locks, and for how long without a sign of life", "", sessions},
      {"session end", "ID", "ends a session, and releases its locks", "5c0f3a9e-1b2c-4d5e-8f90-a1b2c3d4e5f6",
       endSession},
      {"locks resume", "", "after a restore: gives locks again, because no holder from before runs", "",
       resumeLocks},
  };
}

Command workRow() {
  return {
      "work",
      "GROUP [--partitions N] [--id ID] [--ttl 10s] {[--weight 1] [--advertise HOST:PORT] [--zone ZONE] "
      "[--stop-timeout 30s] [--node HOST:PORT]...} -- COMMAND...",
      "runs a command for each partition that it gets",
      "mail --partitions 8 -- ./send-mail.sh",
      work,
      {{"--partitions", "makes the group with so many, if it is not there"},
       {"--id", "the name of this worker"},
       {"--ttl", "its partitions move when this process is silent for so long"},
       {"--weight", "its share beside other workers"},
       {"--advertise", "where routers reach this worker"},
       {"--zone", "the zone of this worker"},
       {"--stop-timeout", "from SIGTERM to SIGKILL, when a partition has to go"},
       {"--node", "a further node to ask, in place of those that the asked node lists"}},
      Words::Names,
      Asks::Node,
      "COMMAND gets CLUSTERKIT_PARTITION and CLUSTERKIT_EPOCH. All behind -- belongs to it, also --help."};
}

std::vector<Command> workerControlRows() {
  return {
      {"group drain",
       "GROUP WORKER",
       "moves all partitions away from a worker",
       "mail pod-1",
       drainWorker,
       {},
       Words::NoFlags},
      {"group undrain",
       "GROUP WORKER",
       "takes the drain of a worker back",
       "mail pod-1",
       undrainWorker,
       {},
       Words::NoFlags},
      {"group evict",
       "GROUP WORKER",
       "renews a worker's lease no more",
       "mail pod-1",
       evictWorker,
       {},
       Words::NoFlags},
      {"group pin", "GROUP PARTITION WORKER", "keeps a partition or a task with one worker",
       "mail partition-3 pod-1", pinToWorker},
      {"group unpin", "GROUP PARTITION", "takes a pin back", "mail partition-3", unpinFromWorker},
      {"group resume",
       "GROUP",
       "after a restore: grants again, because no worker from before runs",
       "mail",
       resumeGroup,
       {},
       Words::NoFlags},
  };
}

std::vector<Command> workerRows() {
  const Flag file{"--file", "one task in each line; - is standard input"};
  std::vector<Command> rows{
      workRow(),
      {"group list",
       "[PREFIX] [--watch]",
       "groups of workers, and how many partitions have none",
       "",
       listGroups,
       {},
       Words::NoFlags},
      {"group show",
       "GROUP [--all] [--watch]",
       "a group's settings, workers and partitions",
       "mail",
       showGroup,
       {{"--all", "shows long tables whole"}},
       Words::NoFlags},
      {"group set",
       "GROUP {[--partitions N] [--tasks TASK,...] [--file FILE]} [NAME=VALUE...]",
       "makes or changes a group",
       "mail --partitions 8 grace=30s",
       setGroup,
       {{"--partitions", "so many numbered partitions"}, {"--tasks", "all its tasks"}, file},
       Words::NoFlags,
       Asks::Node,
       "The settings are grace, delay, max_ttl, release_timeout and tolerance."},
      {"group add",
       "GROUP [TASK...] [--file FILE]",
       "adds tasks; without any, one from each line of standard input",
       "reports acme globex",
       addTasks,
       {file},
       Words::NoFlags},
      {"group remove",
       "GROUP [TASK...] [--file FILE]",
       "removes tasks; without any, one from each line of standard input",
       "reports acme",
       removeTasks,
       {file},
       Words::NoFlags},
      {"group delete",
       "GROUP [--force]",
       "deletes a group",
       "mail",
       deleteGroup,
       {{"--force", "evicts its workers"}},
       Words::NoFlags},
  };
  const std::vector<Command> controls = workerControlRows();
  rows.insert(rows.end(), controls.begin(), controls.end());
  return rows;
}

}  // namespace

std::vector<CommandGroup> dataRows() {
  return {
      {"Values", valueRows()}, {"Services", serviceRows()}, {"Locks", lockRows()}, {"Workers", workerRows()}};
}

}  // namespace clusterkit::cli
