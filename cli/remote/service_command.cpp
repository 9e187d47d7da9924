// `clusterkit service list`, `register`, `deregister`, `pass`, `warn` and `fail`.
#include <algorithm>
#include <map>

#include "base/blanks.hpp"
#include "base/json_text.hpp"
#include "base/text.hpp"
#include "cli/common/answers.hpp"
#include "cli/output/words.hpp"
#include "cli/remote/service_instance.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

// Returns the API's field for a flag: "--deregister-after" gives "deregister_after".
std::string checkFieldOf(const std::string& flag) {
  std::string field = flag.substr(2);
  std::replace(field.begin(), field.end(), '-', '_');
  return field;
}

struct CheckOption {
  enum class Type { Text, Number, Switch };
  std::string flag;
  Type type;
  std::string kinds;  // The kinds of check that accept the option.
};

std::vector<CheckOption> checkOptions() {
  using Type = CheckOption::Type;
  const std::string withTls = "--http --tcp --grpc", runs = withTls + " --script", all = runs + " --ttl";
  return {{"--interval", Type::Text, runs},
          {"--timeout", Type::Text, runs},
          {"--deregister-after", Type::Text, all},
          {"--successes-before-passing", Type::Number, runs},
          {"--failures-before-warning", Type::Number, runs},
          {"--failures-before-critical", Type::Number, runs},
          {"--output-bytes", Type::Number, all},
          {"--no-redirects", Type::Switch, "--http"},
          {"--tls", Type::Switch, "--tcp --grpc"},
          {"--server-name", Type::Text, withTls},
          {"--any-certificate", Type::Switch, withTls}};
}

void writeCheckOption(JsonText& json, const CheckOption& option, const Arguments& arguments) {
  json.key(checkFieldOf(option.flag));
  const std::string value = arguments.value(option.flag).value_or("");
  if (option.type == CheckOption::Type::Switch) {
    json.boolean(true);
  } else if (option.type == CheckOption::Type::Text) {
    json.string(value);
  } else {
    const auto number = http::parseDecimal(value);
    if (!number) arguments.refuse(option.flag + " '" + value + "' is not a number");
    json.number(*number);
  }
}

// The node validates the values.
void writeCheck(JsonText& json, const Arguments& arguments) {
  std::string kind;
  for (const char* flag : {"--http", "--tcp", "--grpc", "--ttl", "--script"}) {
    if (!arguments.has(flag)) continue;
    if (!kind.empty())
      arguments.refuse("a service has one of --http, --tcp, --grpc, --ttl and --script here");
    kind = flag;
  }
  json.key("checks").beginArray();
  if (!kind.empty()) {
    const std::string target = arguments.value(kind).value_or("");
    json.beginObject().key(checkFieldOf(kind));
    kind == "--script" ? json.beginArray().string(target).endArray() : json.string(target);
  }
  for (const CheckOption& option : checkOptions()) {
    if (!arguments.has(option.flag)) continue;
    if (kind.empty())
      arguments.refuse(option.flag + " needs a check: --http, --tcp, --grpc, --ttl or --script");
    if (option.kinds.find(kind) == std::string::npos)
      arguments.refuse(option.flag + " does not go with " + kind);
    writeCheckOption(json, option, arguments);
  }
  if (!kind.empty()) json.endObject();
  json.endArray();
}

std::string serviceBody(const Arguments& arguments) {
  JsonText json;
  json.beginObject();
  if (const auto address = arguments.value("--host")) json.field("address", *address);
  if (arguments.has("--cluster-wide")) {
    if (!arguments.has("--host")) arguments.refuse("--cluster-wide needs --host");
    json.flag("cluster_wide", true);
  }
  if (const auto port = arguments.value("--port")) {
    const auto number = http::parseDecimal(*port);
    if (!number) arguments.refuse("--port '" + *port + "' is not a number");
    json.field("port", *number);
  }
  json.key("tags").beginArray();
  for (const std::string& tag : arguments.values("--tag")) json.string(withoutOuterBlanks(tag));
  json.endArray().key("meta").beginObject();
  std::map<std::string, std::string> meta;
  for (const std::string& entry : arguments.values("--meta")) {
    const std::size_t equals = entry.find('=');
    if (equals == 0 || equals == std::string::npos)
      arguments.refuse("--meta '" + entry + "': expected KEY=VALUE");
    if (!meta.emplace(withoutOuterBlanks(entry.substr(0, equals)),
                      withoutOuterBlanks(entry.substr(equals + 1)))
             .second)
      arguments.refuse("--meta " + entry.substr(0, equals) + " is given twice");
  }
  for (const auto& [key, value] : meta) json.field(key, value);
  writeCheck(json.endObject(), arguments);
  return json.endObject().take();
}

std::string addressOf(const JsonBody& instance) {
  const std::string host = cell(instance, "address", "-"), port = cell(instance, "port");
  if (port == "0") return host;
  const bool bareIpv6 = host.find(':') != std::string::npos && host.front() != '[';
  return (bareIpv6 ? "[" + host + "]" : host) + ":" + port;
}

Table instancesTable(const JsonBody& response) {
  Table table({"ID", "NODE", "ADDRESS", "STATUS", "TAGS", "PROBLEM"});
  for (const JsonBody& one : listIn(response, "instances"))
    table.add({cell(one, "id"), cell(one, "node", "-"), addressOf(one), stateSpan(cell(one, "status")),
               cell(one, "tags"), cell(one, "problem", "-")});
  return table;
}

Table servicesTable(const JsonBody& response) {
  Table table({"SERVICE", "PASSING", "WARNING", "CRITICAL", "TAGS"});
  for (const JsonBody& one : listIn(response, "services")) {
    const auto count = [&one](const char* status) {
      return Span(cell(one, status), one.number(status) > 0U ? stateSpan(status).tone : Tone::Plain);
    };
    table.add(
        {cell(one, "service"), count("passing"), count("warning"), count("critical"), cell(one, "tags")});
  }
  return table;
}

void reportTtlCheck(const Session& session, const Arguments& arguments, const std::string& verb) {
  const std::string target = serviceTarget(arguments, "/" + verb);
  if (const auto report = shownUnlessForPeople(session, checked(session.client.post(target, ""))))
    session.out.spans({"check " + cell(*report, "check") + " is ", stateSpan(cell(*report, "status"))});
}

// The body counts too, because a proxy may remove headers.
bool isFromNode(const http::ClientAnswer& response) try {
  return response.number("X-ClusterKit-Index") || http::parseErrorResponse(response) ||
         answerIn(response.body).has("service");
} catch (const JsonError&) {
  return false;
}

// In a configuration file, the instance's key is "address", so users pass that address to --address.
std::string putInstance(const Session& session, const Arguments& arguments, const std::string& body) {
  const std::string hint =
      arguments.has("--host") ? "" : "; --address names a node, and --host and --port name the instance";
  try {
    const http::ClientAnswer response = session.client.put(serviceTarget(arguments), body);
    if (isFromNode(response)) return checked(response);
    // The body may have a proxy's reason.
    throw RequestRefused("the response of " + session.client.address() + " (status " +
                         std::to_string(response.status) +
                         ") is not from a ClusterKit node: " + inQuotes(response.body) + hint);
  } catch (const http::ClientError& error) {
    throw http::ClientError(error.reached(), error.what() + hint);
  }
}

}  // namespace

void passService(const Session& session, const Arguments& arguments) {
  reportTtlCheck(session, arguments, "pass");
}
void warnService(const Session& session, const Arguments& arguments) {
  reportTtlCheck(session, arguments, "warn");
}
void failService(const Session& session, const Arguments& arguments) {
  reportTtlCheck(session, arguments, "fail");
}

void listServices(const Session& session, const Arguments& arguments) {
  const std::string name = arguments.words().empty() ? "" : "/" + http::percentEncode(arguments.word(0));
  if (const auto response = shown(session, checked(session.client.get("/v1/services" + name))))
    session.out.table(name.empty() ? servicesTable(*response) : instancesTable(*response),
                      name.empty() ? "no services" : "nobody offers " + arguments.word(0));
}

void registerService(const Session& session, const Arguments& arguments) {
  const std::string response = putInstance(session, arguments, serviceBody(arguments));
  const auto made = shownUnlessForPeople(session, response);
  if (!made) return;
  const std::string problem = made->text("problem").value_or("");
  session.out.spans({instanceOf(*made) + " is registered with " + addressOf(*made) + ", and is ",
                     stateSpan(cell(*made, "status")), problem.empty() ? "" : ": " + problem});
}

void deregisterService(const Session& session, const Arguments& arguments) {
  if (const auto gone = shownUnlessForPeople(session, checked(session.client.del(serviceTarget(arguments)))))
    session.out.line(instanceOf(*gone) + " is deregistered");
}

}  // namespace clusterkit::cli
