// `clusterkit kv get`, `put` and `delete`.
#include <optional>
#include <ostream>
#include <utility>

#include "cli/common/answers.hpp"
#include "cli/common/command_line.hpp"
#include "cli/common/input_file.hpp"
#include "cli/common/node_access.hpp"
#include "cli/output/progress.hpp"
#include "cli/output/words.hpp"
#include "cli/run/ephemeral_put.hpp"
#include "cluster/values/transaction.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

// The flag defaults to its variable, so a command under `clusterkit work` needs to name only its epoch.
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
  if (arguments.has("--consul")) add("space", "consul");
  add("cas", arguments.value("--cas"));
  add("ttl", arguments.value("--ttl"));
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

// If one request cannot delete all keys, this sends several.
void deletePrefix(const Session& session, const Arguments& arguments) {
  const std::string& prefix = arguments.word(0);
  for (const Arguments::Given& given : arguments.inOrder())
    if (!given.flag.empty() && given.flag != "--prefix" && given.flag != "--force")
      arguments.refuse(given.flag + " does not go with --prefix");
  if (prefix.empty() && !arguments.has("--force"))
    throw UsageError("the prefix is empty, so all keys would be deleted; if you mean that, add --force");
  const std::string target = "/v1/kv?prefix=" + http::percentEncode(prefix);
  http::ClientAnswer response = session.client.del(target);
  const auto refusal = http::parseErrorResponse(response);
  const bool inSteps = refusal && refusal->code == "too_large";
  std::uint64_t deleted = 0, index = 0;
  Progress progress;
  for (bool more = true; more;) {
    if (inSteps) response = session.client.del(target + "&limit=" + std::to_string(kMaxDeletedAtOnce));
    const JsonBody step = answerIn(checked(response));
    deleted += step.requiredNumber("deleted");
    index = step.requiredNumber("index");
    more = inSteps && step.number("deleted") == kMaxDeletedAtOnce;
    if (more) progress.show("has deleted " + counted(deleted, "value"));
  }
  progress.clear();
  JsonText json;
  json.beginObject().field("prefix", prefix).field("deleted", deleted).field("index", index).endObject();
  printDone(session, json.text(), "deleted " + counted(deleted, "value"));
}

}  // namespace

void kvGet(const Session& session, const Arguments& arguments) {
  const std::string& key = arguments.word(0);
  const http::ClientAnswer response = session.client.get(valueTarget(arguments));
  const auto refusal = response.status == 404 ? http::parseErrorResponse(response) : std::nullopt;
  const bool missing = refusal && http::errorKindOf(response) != http::ErrorKind::UnknownPath;
  const auto fallback = missing ? arguments.value("--default") : std::nullopt;
  if (missing && !fallback) {
    const bool meansSeveral = key == "-recurse" || key == "-keys" || key.ends_with('/');
    const char* hint =
        meansSeveral && session.forPeople() ? "; to list several: clusterkit kv list [PREFIX] --values" : "";
    throw RequestRefused("there is no key '" + key + "' (" + refusal->code + ")" + hint);
  }
  const std::string value = fallback ? *fallback : checked(response);
  session.out.exact() << value;
  if (session.forPeople() && !value.ends_with('\n')) session.out.line();
}

void kvPut(const Session& session, const Arguments& arguments) {
  const bool readsInput = arguments.words().size() == 1;
  const std::string value = readsInput ? readInput(session, "-") : arguments.word(1);
  const auto reconnected = readsInput ? clientAfterInput(session) : nullptr;
  http::HttpClient& client = reconnected ? *reconnected : session.client;
  if (arguments.has("--ephemeral"))
    return putEphemeral({client, session.output, session.in, session.out, session.nodes}, arguments, value);
  const auto done = shownUnlessForPeople(session, checked(client.put(valueTarget(arguments), value)));
  if (!done) return;
  const auto ttl = arguments.value("--ttl");
  session.out.spans({{arguments.word(0), Tone::Strong},
                     " is set: " + sizeInWords(value.size()) + ", version " + cell(*done, "version"),
                     ttl ? ", for " + *ttl : ""});
}

void kvDelete(const Session& session, const Arguments& arguments) {
  if (arguments.has("--prefix")) return deletePrefix(session, arguments);
  if (arguments.has("--force")) arguments.refuse("--force needs --prefix");
  printDone(session, checked(session.client.del(valueTarget(arguments))), arguments.word(0) + " is deleted");
}

}  // namespace clusterkit::cli
