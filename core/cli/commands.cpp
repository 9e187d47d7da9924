#include "cli/common/commands.hpp"

#include <Poco/Exception.h>
#include <Poco/JSON/Array.h>
#include <Poco/JSON/Object.h>
#include <Poco/JSON/Parser.h>

#include <iostream>
#include <iterator>
#include <optional>

#include "base/text.hpp"
#include "cli/common/table.hpp"
#include "cli/local/certificates_command.hpp"
#include "cli/local/new_secret.hpp"
#include "cli/local/new_sink.hpp"
#include "cli/local/recover_command.hpp"
#include "cli/local/snapshot_command.hpp"
#include "cli/local/store_command.hpp"
#include "cli/remote/access_command.hpp"
#include "cli/remote/check_command.hpp"
#include "cli/remote/events_command.hpp"
#include "cli/remote/lock_command.hpp"
#include "cli/remote/login_command.hpp"
#include "cli/remote/reload_command.hpp"
#include "cli/remote/service_command.hpp"
#include "cli/remote/sessions_command.hpp"
#include "cli/remote/settings_command.hpp"
#include "cli/remote/stores_command.hpp"
#include "cli/remote/wait_command.hpp"
#include "cluster/settings/cluster_options.hpp"
#include "cluster/settings/policy_options.hpp"
#include "http/client/error_response.hpp"
#include "http/common/json_body.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

using Poco::JSON::Array;
using Poco::JSON::Object;
using Arguments = std::vector<std::string>;

Object::Ptr parse(const std::string& body) { return Poco::JSON::Parser().parse(body).extract<Object::Ptr>(); }

// Prints the body as it is when JSON is wanted; otherwise gives it parsed.
std::optional<Object::Ptr> shown(const Session& session, const std::string& body) {
  if (session.output == Output::Table) return parse(body);
  session.out << body << "\n";
  return std::nullopt;
}

std::string text(const Object::Ptr& object, const std::string& name) {
  const auto value = object->get(name);
  return value.isEmpty() ? "-" : value.toString();
}

std::string namesOf(const Array::Ptr& values) {
  std::string out;
  for (unsigned i = 0; !values.isNull() && i < values->size(); ++i)
    out += (i == 0 ? "" : ",") + values->get(i).toString();
  return out.empty() ? "-" : out;
}

// Objects as their parts, "leader.id"; lists have commands of their own.
void addFields(Table& table, const Object::Ptr& object, const std::string& prefix) {
  for (const auto& [name, value] : *object) {
    if (object->isArray(name)) continue;
    if (object->isObject(name))
      addFields(table, object->getObject(name), prefix + name + ".");
    else
      table.add({prefix + name, value.isEmpty() ? "-" : value.toString()});
  }
}

void printFields(const Session& session, const Object::Ptr& object) {
  Table table({"FIELD", "VALUE"});
  addFields(table, object, "");
  session.out << table.text();
}

// After the output, which says what the node knew last.
void failIfCutOff(const Session& session, bool cutOff, const Object::Ptr& answer) {
  if (!cutOff) return;
  const auto age = answer->get("age_ms");
  const std::string old =
      age.isEmpty() ? "" : " " + std::to_string(age.convert<std::uint64_t>() / 1000) + " s ago";
  throw CommandFailed(1, session.client.address() + " knows no leader: this is what it heard last" + old);
}

void status(const Session& session, const Arguments&) {
  const std::string body = checked(session.client.get("/v1/status"));
  const Object::Ptr answer = parse(body);
  if (session.output == Output::Json)
    session.out << body << "\n";
  else
    printFields(session, answer);
  const bool member = answer->getObject("cluster")->getValue<std::uint64_t>("nodes") > 0;
  failIfCutOff(session, member && answer->isNull("leader"), answer);
}

// "no further partitions until 2026-12-21T17:20:05Z: it went down too often"
std::string noteOf(const Object::Ptr& node) {
  const Object::Ptr none = node->getObject("no_partitions");
  if (none.isNull()) return "";
  const std::string until = none->optValue<std::string>("until", "");
  return "no further partitions" + (until.empty() ? "" : " until " + until) + ": " +
         none->getValue<std::string>("reason");
}

void nodes(const Session& session, const Arguments&) {
  const std::string body = checked(session.client.get("/nodes?limit=1000"));
  const Object::Ptr answer = parse(body);
  if (session.output == Output::Json) {
    session.out << body << "\n";
  } else {
    Table table({"NODE", "STATUS", "ROLE", "ADDRESS", "ZONE", "WEIGHT"});
    const Array::Ptr all = answer->getArray("nodes");
    for (unsigned i = 0; i < all->size(); ++i) {
      const Object::Ptr node = all->getObject(i);
      table.add({text(node, "id"), text(node, "status"), text(node, "role"), text(node, "ip"),
                 text(node, "zone"), text(node, "weight"), noteOf(node)});
    }
    session.out << table.text();
  }
  failIfCutOff(session, !answer->optValue<bool>("has_leader", true), answer);
}

void partitions(const Session& session, const Arguments&) {
  const auto body = shown(session, checked(session.client.get("/partitions")));
  if (!body) return;
  Table table({"PARTITION", "PRIMARY", "REPLICAS", "EPOCH", "STATE"});
  const Array::Ptr all = (*body)->getArray("partitions");
  for (unsigned i = 0; i < all->size(); ++i) {
    const Object::Ptr p = all->getObject(i);
    table.add({text(p, "id"), text(p, "primary_node"), namesOf(p->getArray("replica_nodes")),
               text(p, "epoch"), text(p, "state")});
  }
  session.out << table.text();
}

void lookup(const Session& session, const Arguments& arguments) {
  session.out << checked(session.client.get("/v1/lookup?key=" + http::percentEncode(arguments[0]))) << "\n";
}

std::string valueTarget(const std::string& key) { return "/v1/kv/" + http::percentEncode(key); }

void kvGet(const Session& session, const Arguments& arguments) {
  session.out << checked(session.client.get(valueTarget(arguments[0])));
}

// Takes "--cas VERSION" from the end, and gives it as the API has it. A value "--cas" stays one.
std::string takeCondition(Arguments& arguments) {
  if (arguments.size() < 3 || arguments[arguments.size() - 2] != "--cas") return "";
  const std::string version = arguments.back();
  arguments.resize(arguments.size() - 2);
  return "?cas=" + http::percentEncode(version);
}

// The value is the second argument, or all of standard input.
void kvPut(const Session& session, const Arguments& given) {
  Arguments arguments = given;
  const std::string condition = takeCondition(arguments);
  if (arguments.size() > 2) throw UsageError("usage: clusterkit kv put KEY [VALUE] [--cas VERSION]");
  const std::string value =
      arguments.size() > 1 ? arguments[1] : std::string(std::istreambuf_iterator<char>(session.in), {});
  session.out << checked(session.client.put(valueTarget(arguments[0]) + condition, value)) << "\n";
}

void kvDelete(const Session& session, const Arguments& given) {
  Arguments arguments = given;
  const std::string condition = takeCondition(arguments);
  if (arguments.size() > 1) throw UsageError("usage: clusterkit kv delete KEY [--cas VERSION]");
  session.out << checked(session.client.del(valueTarget(arguments[0]) + condition)) << "\n";
}

// Page after page; what changes meanwhile may or may not be in it.
Array::Ptr keysUnder(const Session& session, const std::string& prefix) {
  const std::string target = "/v1/kv?limit=1000&prefix=" + http::percentEncode(prefix);
  Array::Ptr keys = new Array;
  for (std::string after;;) {
    const Object::Ptr page = parse(checked(session.client.get(target + after)));
    const Array::Ptr some = page->getArray("keys");
    for (unsigned i = 0; i < some->size(); ++i) keys->add(some->get(i));
    if (!page->getValue<bool>("has_more")) return keys;
    after = "&after=" + http::percentEncode(page->getValue<std::string>("next_after"));
  }
}

void kvList(const Session& session, const Arguments& arguments) {
  const Array::Ptr keys = keysUnder(session, arguments.empty() ? "" : arguments[0]);
  if (session.output == Output::Json) {
    Object listed;
    listed.set("keys", keys);
    listed.stringify(session.out);
    session.out << "\n";
    return;
  }
  Table table({"KEY", "VERSION", "SIZE"});
  for (unsigned i = 0; i < keys->size(); ++i) {
    const Object::Ptr key = keys->getObject(i);
    table.add({text(key, "key"), text(key, "version"), text(key, "size")});
  }
  session.out << table.text();
}

void post(const Session& session, const std::string& target) {
  session.out << checked(session.client.post(target, "")) << "\n";
}

void rebalance(const Session& session, const Arguments& arguments) {
  const std::string what = arguments.empty() ? "start" : arguments[0];
  if (what == "show")
    session.out << checked(session.client.get("/v1/rebalance")) << "\n";
  else if (what == "plan")
    post(session, "/v1/rebalance?dry_run=true");
  else if (what == "start")
    post(session, "/v1/rebalance");
  else if (what == "pause" || what == "resume" || what == "cancel")
    post(session, "/v1/rebalance/" + what);
  else
    throw UsageError("rebalance '" + what +
                     "': allowed are start, plan, show, pause, resume, cancel, settings");
}

void drain(const Session& session, const Arguments& arguments) {
  Arguments names = arguments;
  const bool onlyAsks = std::erase(names, "--dry-run") == 1;
  if (names.size() != 1) throw UsageError("usage: clusterkit drain NODE [--dry-run]");
  const std::string target = "/v1/nodes/" + http::percentEncode(names.front()) + "/drain";
  post(session, onlyAsks ? target + "?dry_run=true" : target);
}

void undrain(const Session& session, const Arguments& arguments) {
  post(session, "/v1/nodes/" + http::percentEncode(arguments[0]) + "/undrain");
}

void removeNode(const Session& session, const Arguments& arguments) {
  session.out << checked(session.client.del("/v1/nodes/" + http::percentEncode(arguments[0]))) << "\n";
}

void resumeLocks(const Session& session, const Arguments&) { post(session, "/v1/locks/resume"); }

void transfer(const Session& session, const Arguments& arguments) {
  post(session, arguments.empty() ? "/v1/consensus/transfer"
                                  : "/v1/consensus/transfer?to=" + http::percentEncode(arguments[0]));
}

// A leader of 0.2.0 would raise the level above its own, and all nodes of that version would end.
http::ClientAnswer finishUpgrade(const Session& session) {
  const auto before = session.client.get("/v1/upgrade");
  const http::JsonBody levels(before.status == 200 ? before.body : "{}");
  std::vector<std::string> older;
  for (const http::JsonBody& node : levels.objects("nodes"))
    if (levels.number("level") == 1u && node.number("level") < levels.number("newest"))
      older.push_back(node.requiredText("id") + " (" + node.requiredText("version") + ")");
  if (!older.empty())
    throw RequestRefused("the upgrade cannot be finished: upgrade or remove " + oneLine(joined(older)));
  return session.client.post("/v1/upgrade/finish", "");
}

void upgrade(const Session& session, const Arguments& arguments) {
  if (!arguments.empty() && arguments[0] != "finish")
    throw UsageError("upgrade '" + arguments[0] + "': allowed is finish, or nothing");
  const auto answer = arguments.empty() ? session.client.get("/v1/upgrade") : finishUpgrade(session);
  if (answer.status == 404)
    throw RequestRefused("this node runs a version without feature levels: upgrade it, or ask another one");
  const auto body = shown(session, checked(answer));
  if (!body) return;
  Table table({"NODE", "STATUS", "VERSION", "LEVEL"});
  const Array::Ptr all = (*body)->getArray("nodes");
  for (unsigned i = 0; i < all->size(); ++i) {
    const Object::Ptr node = all->getObject(i);
    table.add({text(node, "id"), text(node, "status"), text(node, "version"), text(node, "level")});
  }
  session.out << table.text() << "\nfeature level of the cluster: " << text(*body, "level")
              << ", of the newest node: " << text(*body, "newest") << "\n";
}

void plugins(const Session& session, const Arguments&) {
  const auto body = shown(session, checked(session.client.get("/v1/plugins")));
  if (!body) return;
  Table table({"KIND", "PLUGIN", "VERSION", "STATE", "FILE"});
  const Array::Ptr all = (*body)->getArray("plugins");
  for (unsigned i = 0; !all.isNull() && i < all->size(); ++i) {
    const Object::Ptr p = all->getObject(i);
    table.add({text(p, "kind"), text(p, "id"), text(p, "version"), text(p, "state"), text(p, "file")});
  }
  session.out << table.text();
}

// NAME, with --c before or behind it.
void newSink(const Session& session, const Arguments& arguments) {
  Arguments names = arguments;
  const bool inC = std::erase(names, "--c") == 1;
  if (names.size() != 1) throw UsageError("usage: clusterkit new sink NAME [--c]");
  const std::string& name = names.front();
  for (const std::string& file : writeSinkProject(inC ? cSinkTemplate() : cppSinkTemplate(), name, "."))
    session.out << name << "/" << file << "\n";
}

// FILE, with --add before or behind it.
void newSecret(const Session& session, const Arguments& arguments) {
  Arguments files = arguments;
  const bool adds = std::erase(files, "--add") == 1;
  if (files.size() != 1 || files.front().starts_with("--"))
    throw UsageError("usage: clusterkit new secret FILE [--add]");
  const std::string& file = files.front();
  if (adds)
    addSecret(file);
  else
    writeSecret(file);
  session.out << file << ": give the same file to every node, and name it in cluster.secret_file\n";
}

// The tables are in the order of the help text.
std::vector<Command> basics() {
  return {
      {"check", "", "asks every node: is all well, and what should I do?", 0, 0, check},
      {"status", "", "what the asked node is and how far it is", 0, 0, status},
      {"wait", "[TIME]", "waits until the asked node is ready, 30s if no TIME is given; 0s only asks", 0, 1,
       waitUntilReady},
      {"nodes", "", "all nodes", 0, 0, nodes},
      {"partitions", "", "all partitions and their owners", 0, 0, partitions},
      {"lookup", "KEY", "the partition of a key and its owners", 1, 1, lookup},
      {"login", "",
       "keeps a token for the asked node, read from standard input, for the commands that follow", 0, 0,
       login},
      {"logout", "", "forgets that token", 0, 0, logout},
  };
}

std::vector<Command> valuesAndServices() {
  return {
      {"kv get", "KEY", "a replicated value, linearizable", 1, 1, kvGet},
      {"kv put", "KEY [VALUE] [--cas VERSION]", "sets a value; without VALUE, from standard input", 1, 4,
       kvPut},
      {"kv delete", "KEY [--cas VERSION]", "deletes a value", 1, 3, kvDelete},
      {"kv list", "[PREFIX]", "keys with versions and sizes", 0, 1, kvList},
      {"service list", "[NAME]", "all services, or the instances of one", 0, 1, listServices},
      {"service register", "NAME [--port PORT] [--http URL]...",
       "makes a service known; without NAME it names all options", 0, kAnyNumber, registerService},
      {"service deregister", "NAME [--id ID] [--node NODE]", "removes a service", 1, 5, deregisterService},
      {"lock", "KEY [--ttl 15s] [--wait TIME] -- COMMAND...", "runs a command while it holds a lock", 3,
       kAnyNumber, lock},
      {"sessions", "", "who may hold locks, and for how long without a sign of life", 0, 0, sessions},
      {"session end", "ID", "ends a session, and releases its locks", 1, 1, endSession},
      {"locks resume", "", "after a restore: gives locks again, because no holder from before runs", 0, 0,
       resumeLocks},
  };
}

std::vector<Command> operations() {
  return {
      {"settings", "[NAME=VALUE...]", "shows or changes quotas, voters and copies of the running cluster", 0,
       kClusterOptions, changeClusterSettings},
      // Before "rebalance", which takes every other word.
      {"rebalance settings", "[NAME=VALUE...]", "shows or changes how the cluster rebalances", 0,
       kPolicyOptions, changeRebalanceSettings},
      {"rebalance", "[start|plan|show|pause|resume|cancel]", "moves partitions until each node has its share",
       0, 1, rebalance},
      {"drain", "NODE [--dry-run]", "moves everything away from a node; --dry-run: what will be left then", 1,
       2, drain},
      {"undrain", "NODE", "takes a drain back", 1, 1, undrain},
      {"remove", "NODE", "takes a node out of the cluster for good", 1, 1, removeNode},
      {"stores", "", "the applications' stores, and what is wrong with them", 0, 0, listStores},
      {"promote", "PARTITION|--all --lose-writes", "goes on without the stores that partitions wait for", 2,
       2, promote},
      {"adopt", "[--above EPOCH]", "goes on with the data that the stores have of another cluster", 0, 2,
       adopt},
      {"transfer", "[NODE]", "hands leadership over", 0, 1, transfer},
      {"reload", "", "the asked node takes its configuration as it is now", 0, 0, reload},
  };
}

std::vector<Command> accessAndEvents() {
  return {
      {"access close", "", "from now on nobody may do anything without a token", 0, 0, closeAccess},
      {"access open", "", "who shows no token may do everything again", 0, 0, openAccess},
      {"access", "", "whether a token is needed, and how long somebody can change that", 0, 0, showAccess},
      {"token new", "NAME RULE... [--expires TIME] [--certificate] [--replace]",
       "makes a token and writes it to the output, once; rules are such as nodes=read and values:app/=write",
       2, kAnyNumber, newToken},
      {"token list", "", "all tokens and their rules", 0, 0, listTokens},
      {"token revoke", "NAME", "the token ends at once", 1, 1, revokeToken},
      {"events", "[--follow] [SINCE] [TYPE,...]", "what happened, and with --follow what happens next", 0, 3,
       events},
  };
}

std::vector<Command> dataAndFiles() {
  return {
      {"snapshot save", "FILE [--local]", "a copy of all replicated data, from the running cluster", 1, 2,
       snapshotSave},
      {"snapshot inspect", "FILE", "reads such a copy and says what is in it; asks no node", 1, 1,
       snapshotInspect, Asks::Nobody},
      {"snapshot restore", "FILE FOLDER NODE [OPTION...] [STORE [CONSENSUS]]",
       "a new cluster of one node that begins with it; --dry-run, --force, --lock-wait TIME, --keep-level", 3,
       10, snapshotRestore},
      {"store inspect", "FOLDER [PLUGIN]", "what the store of a stopped node holds; asks no node", 1, 2,
       storeInspect, Asks::Nobody},
      {"store verify", "FOLDER [PLUGIN]", "reads all of a stopped node's store and says if it is whole", 1, 2,
       storeVerify, Asks::Nobody},
      {"store dump", "FOLDER [PLUGIN]", "the log of a stopped node, entry by entry", 1, 2, storeDump,
       Asks::Nobody},
      {"recover", "FOLDER [--as-sole-voter] [OPTION...] [STORE [CONSENSUS]]",
       "a stopped survivor becomes the whole cluster; --lock-wait TIME, --keep-level; asks no node", 1, 7,
       recover, Asks::Nobody},
      {"upgrade", "[finish]", "which versions the nodes have; finish: use what is new, once all are upgraded",
       0, 1, upgrade},
      {"plugins", "", "what the asked node has loaded", 0, 0, plugins},
      {"new sink", "NAME [--c]", "writes a project for a hook sink in C++ or C; asks no node", 1, 2, newSink,
       Asks::Nobody},
      {"new certificates", "FOLDER NAME[=HOST,...]... [--client NAME]",
       "writes an authority and certificates for a test cluster; asks no node", 2, kAnyNumber,
       newCertificates, Asks::Nobody},
      {"new secret", "FILE [--add]", "writes a secret for cluster.secret_file, or adds one; asks no node", 1,
       2, newSecret, Asks::Nobody},
  };
}

}  // namespace

std::string checked(const http::ClientAnswer& answer) {
  if (answer.status / 100 == 2) return answer.body;
  const auto refusal = http::refusalIn(answer);
  if (!refusal) throw RequestRefused("status " + std::to_string(answer.status) + ": " + answer.body);
  const char* hint =
      answer.status == 401 ? "; name its file by --token-file, or type it at clusterkit login" : "";
  throw RequestRefused(refusal->message + " (" + refusal->code + ", " + refusal->outcome + ")" + hint);
}

const std::vector<Command>& commands() {
  static const std::vector<Command> all = [] {
    std::vector<Command> joined;
    for (const auto& table : {basics(), valuesAndServices(), operations(), accessAndEvents(), dataAndFiles()})
      joined.insert(joined.end(), table.begin(), table.end());
    return joined;
  }();
  return all;
}

}  // namespace clusterkit::cli
