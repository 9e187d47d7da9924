// `clusterkit group`: lists, shows, changes and deletes groups, drains and evicts workers, and pins
// partitions.
#include <algorithm>
#include <set>

#include "base/api_states.hpp"
#include "base/json_text.hpp"
#include "base/reported_state.hpp"
#include "base/text.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/pages.hpp"
#include "cli/groups/group_screen.hpp"
#include "cli/groups/task_names.hpp"
#include "cluster/groups/group.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

std::string groupTarget(const std::string& group) { return "/v1/groups/" + http::percentEncode(group); }

// With --json, prints the response. Otherwise prints the line that `forPeople` makes of it.
void printGroupResponse(const Session& session, const http::ClientAnswer& response, const auto& forPeople) {
  if (const auto answer = shown(session, checked(response))) session.out.line(forPeople(*answer));
}

void printGroupConfirmation(const Session& session, const http::ClientAnswer& response,
                            const std::string& sentence) {
  printGroupResponse(session, response, [&sentence](const JsonBody&) { return sentence; });
}

http::ClientAnswer putJson(const Session& session, const std::string& target, JsonText& open) {
  return session.client.put(target, open.endObject().take(), {{"Content-Type", std::string(http::kJson)}});
}

JsonBody mapOf(const Session& session, const std::string& group) {
  return answerIn(checked(session.client.get(groupTarget(group))));
}

void writeTasks(JsonText& json, const char* field, const TaskNames& tasks) {
  json.key(field).beginArray();
  for (const std::string& task : tasks) json.string(task);
  json.endArray();
}

std::uint64_t wholeNumber(const std::string& what, const std::string& text) {
  const auto number = http::parseDecimal(text);
  if (!number) throw UsageError(what + " must be a whole number, it is " + inQuotes(text));
  return *number;
}

// The node checks whether a value is in its range.
void writeSettings(JsonText& json, const Arguments& arguments) {
  const std::vector<std::string> known{"grace",           "delay",     "max_ttl",
                                       "release_timeout", "tolerance", "allow_empty"};
  std::set<std::string> seen;
  for (std::size_t i = 1; i < arguments.words().size(); ++i) {
    const std::string& word = arguments.word(i);
    const std::size_t equals = word.find('=');
    const std::string name = word.substr(0, equals), value = word.substr(equals + 1);
    if (name == "partitions" || name == "tasks") throw UsageError(inQuotes(word) + ": write --" + name);
    if (equals == std::string::npos || std::ranges::find(known, name) == known.end())
      throw UsageError(inQuotes(word) + ": expected NAME=VALUE, such as grace=30s, with one of " +
                       joined(known));
    if (!seen.insert(name).second) throw UsageError(inQuotes(name) + " is given twice");
    if (name == "allow_empty" && value != "true" && value != "false")
      throw UsageError("allow_empty must be true or false, it is " + inQuotes(value));
    if (name == "allow_empty")
      json.flag(name, value == "true");
    else if (name == "tolerance")
      json.field(name, wholeNumber(name, value));
    else
      json.field(name, value);
  }
}

// Returns the tasks that `add` or `remove` names, in words or in a file.
TaskNames parseTasks(const Session& session, const Arguments& arguments) {
  TaskNames tasks = tasksOfWords({arguments.words().begin() + 1, arguments.words().end()});
  const auto file = arguments.value("--file");
  if (file || tasks.empty()) tasks.merge(tasksOfFile(file.value_or("-"), session.in));
  return tasks;
}

void changeTasks(const Session& session, const std::string& group, const char* field,
                 const TaskNames& tasks) {
  JsonText json;
  writeTasks(json.beginObject(), field, tasks);
  printGroupResponse(session, putJson(session, groupTarget(group), json), [&group](const JsonBody& changed) {
    const std::uint64_t count = changed.requiredNumber("partition_count");
    return (changed.flag("created") == true ? "the new group " : "group ") + group + " has " +
           std::to_string(count) + (count == 1 ? " task" : " tasks");
  });
}

// Call this before the list is replaced, because the response to that does not say what the list was.
std::string changeOfTasks(const Session& session, const std::string& group, const TaskNames& wanted) {
  std::size_t kept = 0, removed = 0;
  if (const auto map = session.client.get(groupTarget(group)); map.status != 404) {
    for (const JsonBody& task : listIn(answerIn(checked(map)), "partitions"))
      if (task.flag("removed") != true) ++(wanted.contains(cell(task, "partition")) ? kept : removed);
  }
  return "tasks: " + std::to_string(removed) + " removed, " + std::to_string(wanted.size() - kept) +
         " added, " + std::to_string(kept) + " kept";
}

void controlWorker(const Session& session, const Arguments& arguments, const char* action,
                   const char* result) {
  const std::string target =
      groupTarget(arguments.word(0)) + "/workers/" + http::percentEncode(arguments.word(1));
  printGroupConfirmation(session, session.client.post(target + "/" + action, ""),
                         "worker " + arguments.word(1) + " " + result);
}

void setPaused(const Session& session, const std::string& group, bool paused) {
  JsonText json;
  json.beginObject().flag("paused", paused);
  printGroupResponse(session, putJson(session, groupTarget(group), json), [&](const JsonBody& changed) {
    if (paused) return "group " + group + " is paused: its workers release all partitions";
    return "group " + group +
           (stateIn<GroupStatus>(changed, "state") == GroupStatus::Waiting
                ? " is no longer paused, but still waits after a restore"
                : " grants its partitions");
  });
}

// "7" means partition-7, unless the group has tasks.
std::string parsePartition(const Session& session, const Arguments& arguments) {
  const std::string& name = arguments.word(1);
  const bool numbered = http::parseDecimal(name) &&
                        stateIn<GroupKind>(mapOf(session, arguments.word(0)), "kind") != GroupKind::Tasks;
  return numbered ? "partition-" + name : name;
}

std::string pinTarget(const std::string& group, const std::string& partition) {
  return groupTarget(group) + "/partitions/" + http::percentEncode(partition) + "/pin";
}

// An empty word, as from an unset variable, would lead to another route.
const Arguments& withNames(const Arguments& arguments) {
  if (std::ranges::any_of(arguments.words(), &std::string::empty)) arguments.refuse("a name is empty");
  return arguments;
}

}  // namespace

void listGroups(const Session& session, const Arguments& arguments) {
  const std::string target = "/v1/groups?prefix=" + http::percentEncode(arguments.word(0, ""));
  printPages(session, {target + "&limit=1000", "groups"}, groupColumns(), "", "no groups");
}

void showGroup(const Session& session, const Arguments& arguments) {
  const std::string target = groupTarget(withNames(arguments).word(0));
  const std::string map = checked(session.client.get(target));
  const std::string loads = checked(session.client.get(target + "/load"));
  if (session.output == Output::Json)
    session.out.json(map.substr(0, map.rfind('}')) + ",\"load\":" + loads + "}");
  else
    printGroup(session.out, answerIn(map), answerIn(loads), arguments.has("--all") ? Rows::All : Rows::Some);
}

void setGroup(const Session& session, const Arguments& arguments) {
  const auto partitions = arguments.value("--partitions"), tasks = arguments.value("--tasks"),
             file = arguments.value("--file");
  if (partitions.has_value() + tasks.has_value() + file.has_value() > 1)
    arguments.refuse("only one of --partitions, --tasks and --file is possible");
  if (withNames(arguments).inOrder().size() == 1) arguments.refuse("there is nothing to set");
  const bool force = arguments.has("--force");
  if (force && !partitions) arguments.refuse("--force needs --partitions");
  JsonText json;
  writeSettings(json.beginObject(), arguments);
  if (partitions) json.field("partitions", wholeNumber("--partitions", *partitions));
  std::string change;
  if (tasks || file) {
    TaskNames all;
    if (file) all = tasksOfFile(*file, session.in);
    if (tasks && !tasks->empty()) all = tasksOfWords({*tasks});
    writeTasks(json, "tasks", all);
    if (session.output == Output::Table) change = changeOfTasks(session, arguments.word(0), all);
  }
  const std::string target = groupTarget(arguments.word(0)) + (force ? "?force=true" : "");
  const auto group = shown(session, checked(putJson(session, target, json)));
  if (!group) return;
  for (const std::string& warning : group->texts("warnings"))
    standardError().line("clusterkit: warning: " + warning);
  if (!change.empty()) {
    session.out.line(change);
    session.out.line();
  }
  printGroupHead(session.out, *group);
}

void addTasks(const Session& session, const Arguments& arguments) {
  changeTasks(session, withNames(arguments).word(0), "add_tasks", parseTasks(session, arguments));
}

// Like rm(1), this removes the tasks that exist, and fails for the rest.
void removeTasks(const Session& session, const Arguments& arguments) {
  const std::string& group = withNames(arguments).word(0);
  const TaskNames tasks = parseTasks(session, arguments);
  TaskNames unknown = tasks;
  for (const JsonBody& task : listIn(mapOf(session, group), "partitions"))
    unknown.erase(cell(task, "partition"));
  changeTasks(session, group, "remove_tasks", tasks);
  if (unknown.empty()) return;
  const std::string more =
      unknown.size() > 1 ? ", nor " + std::to_string(unknown.size() - 1) + " more of these" : "";
  throw CommandFailed(1, "group " + inQuotes(group) + " had no task " + inQuotes(*unknown.begin()) + more);
}

void deleteGroup(const Session& session, const Arguments& arguments) {
  const std::string& group = withNames(arguments).word(0);
  const auto response =
      session.client.del(groupTarget(group) + (arguments.has("--force") ? "?force=true" : ""));
  printGroupResponse(session, response, [&group](const JsonBody& deleted) {
    const bool gone = stateIn<GroupStatus>(deleted, "state") == GroupStatus::Deleted;
    return "group " + group +
           (gone ? " is deleted" : " will be deleted when the leases of its workers expire");
  });
}

void drainWorker(const Session& session, const Arguments& arguments) {
  controlWorker(session, withNames(arguments), "drain",
                "is drained: its partitions go to other workers, if there are any");
}

void undrainWorker(const Session& session, const Arguments& arguments) {
  controlWorker(session, withNames(arguments), "undrain", "is no longer drained");
}

void evictWorker(const Session& session, const Arguments& arguments) {
  controlWorker(session, withNames(arguments), "evict",
                "is evicted: its partitions move once its lease has expired");
}

void pinToWorker(const Session& session, const Arguments& arguments) {
  const std::string partition = parsePartition(session, withNames(arguments));
  JsonText json;
  json.beginObject().field("worker", arguments.word(2));
  printGroupConfirmation(session, putJson(session, pinTarget(arguments.word(0), partition), json),
                         partition + " is pinned to " + arguments.word(2));
}

void unpinFromWorker(const Session& session, const Arguments& arguments) {
  const std::string partition = parsePartition(session, withNames(arguments));
  printGroupConfirmation(session, session.client.del(pinTarget(arguments.word(0), partition)),
                         partition + " is not pinned");
}

void pauseGroup(const Session& session, const Arguments& arguments) {
  setPaused(session, cell(mapOf(session, withNames(arguments).word(0)), "name"), true);
}

// Ending a pause must not also end the wait after a restore, which keeps two workers apart.
void resumeGroup(const Session& session, const Arguments& arguments) {
  const std::string& group = withNames(arguments).word(0);
  if (stateIn<GroupStatus>(mapOf(session, group), "state") == GroupStatus::Paused)
    return setPaused(session, group, false);
  printGroupConfirmation(session, session.client.post(groupTarget(group) + "/resume", ""),
                         "group " + group + " grants its partitions");
}

}  // namespace clusterkit::cli
