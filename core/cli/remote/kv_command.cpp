// `clusterkit kv`: replicated values.
#include <iostream>
#include <iterator>
#include <optional>

#include "cli/common/answers.hpp"
#include "cli/common/command_line.hpp"
#include "cli/common/node_access.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

// A command of `clusterkit work` need name only its epoch.
std::string fencePart(const Arguments& arguments, const std::string& flag, const char* variable) {
  std::string value = arguments.value(flag).value_or(variableOfProcess(variable));
  if (value.empty()) arguments.refuse("a write with --epoch needs " + flag + " or " + variable);
  return value;
}

std::string valueTarget(const Arguments& arguments) {
  std::string query;
  const auto add = [&query](const std::string& name, const std::optional<std::string>& value) {
    if (value) query += (query.empty() ? "?" : "&") + name + "=" + http::percentEncode(*value);
  };
  add("cas", arguments.value("--cas"));
  if (arguments.has("--epoch")) {
    add("group", fencePart(arguments, "--group", "CLUSTERKIT_GROUP"));
    add("partition", fencePart(arguments, "--partition", "CLUSTERKIT_PARTITION"));
    add("epoch", arguments.value("--epoch"));
  } else if (arguments.has("--group") || arguments.has("--partition")) {
    arguments.refuse("--epoch is missing");
  }
  add("lock", arguments.value("--lock"));
  add("lock_index", arguments.value("--lock-index"));
  return "/v1/kv/" + http::percentEncode(arguments.word(0)) + query;
}

}  // namespace

void kvGet(const Session& session, const Arguments& arguments) {
  session.out << checked(session.client.get(valueTarget(arguments)));
}

void kvPut(const Session& session, const Arguments& arguments) {
  const bool readsInput = arguments.words().size() == 1;
  const std::string value =
      readsInput ? std::string(std::istreambuf_iterator<char>(session.in), {}) : arguments.word(1);
  // A pipe may take long, and the chosen node may have gone meanwhile.
  const auto anew =
      readsInput && !session.nodes.empty() ? clientForAnyOf(session.nodes, session.client.access()) : nullptr;
  print(session, (anew ? *anew : session.client).put(valueTarget(arguments), value));
}

void kvDelete(const Session& session, const Arguments& arguments) {
  print(session, session.client.del(valueTarget(arguments)));
}

void kvList(const Session& session, const Arguments& arguments) {
  printPages(session, "/v1/kv?limit=1000&prefix=" + http::percentEncode(arguments.word(0, "")), "keys",
             {{"KEY", "key"}, {"VERSION", "version"}, {"SIZE", "size"}});
}

}  // namespace clusterkit::cli
