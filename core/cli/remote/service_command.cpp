// `clusterkit service list`, `register` and `deregister`.
#include <map>
#include <ostream>

#include "base/json_text.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/table.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

std::string serviceTarget(const Arguments& arguments) {
  const std::string& name = arguments.word(0);
  const auto node = arguments.value("--node");
  return "/v1/services/" + http::percentEncode(name) + "/" +
         http::percentEncode(arguments.value("--id").value_or(name)) +
         (node ? "?node=" + http::percentEncode(*node) : "");
}

// What is wrong with a value, the node says.
void writeCheck(JsonText& json, const Arguments& arguments) {
  const auto has = [&arguments](const std::string& flag) { return arguments.has(flag); };
  const auto kinds = has("--http") + has("--tcp") + has("--ttl") + has("--script");
  if (kinds > 1) arguments.refuse("a service has one of --http, --tcp, --ttl and --script here");
  for (const std::string flag : {"--interval", "--timeout", "--deregister-after"})
    if (kinds == 0 && has(flag)) arguments.refuse(flag + " needs a check: --http, --tcp, --ttl or --script");
  for (const std::string flag : {"--interval", "--timeout"})
    if (has("--ttl") && has(flag)) arguments.refuse(flag + " does not go with --ttl");
  json.key("checks").beginArray();
  if (kinds == 1) {
    json.beginObject();
    for (const std::string field : {"http", "tcp", "ttl", "interval", "timeout"})
      if (const auto value = arguments.value("--" + field)) json.field(field, *value);
    if (const auto program = arguments.value("--script"))
      json.key("script").beginArray().string(*program).endArray();
    if (const auto time = arguments.value("--deregister-after")) json.field("deregister_after", *time);
    json.endObject();
  }
  json.endArray();
}

std::string serviceBody(const Arguments& arguments) {
  JsonText json;
  json.beginObject();
  if (const auto address = arguments.value("--host")) json.field("address", *address);
  if (const auto port = arguments.value("--port")) {
    const auto number = http::parseDecimal(*port);
    if (!number) arguments.refuse("--port '" + *port + "' is no number");
    json.field("port", *number);
  }
  json.key("tags").beginArray();
  for (const std::string& tag : arguments.values("--tag")) json.string(tag);
  json.endArray().key("meta").beginObject();
  std::map<std::string, std::string> meta;
  for (const std::string& entry : arguments.values("--meta")) {
    const std::size_t equals = entry.find('=');
    if (equals == 0 || equals == std::string::npos)
      arguments.refuse("--meta '" + entry + "': allowed is KEY=VALUE");
    if (!meta.emplace(entry.substr(0, equals), entry.substr(equals + 1)).second)
      arguments.refuse("--meta " + entry.substr(0, equals) + " is there twice");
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

std::string instancesTable(const JsonBody& answer) {
  Table table({"ID", "NODE", "ADDRESS", "STATUS", "TAGS", "PROBLEM"});
  for (const JsonBody& one : listIn(answer, "instances"))
    table.add({cell(one, "id"), cell(one, "node", "-"), addressOf(one), cell(one, "status"),
               cell(one, "tags"), cell(one, "problem", "-")});
  return table.text();
}

std::string servicesTable(const JsonBody& answer) {
  return tableOf(listIn(answer, "services"), {{"SERVICE", "service"},
                                              {"PASSING", "passing"},
                                              {"WARNING", "warning"},
                                              {"CRITICAL", "critical"},
                                              {"TAGS", "tags"}});
}

}  // namespace

void listServices(const Session& session, const Arguments& arguments) {
  const std::string name = arguments.words().empty() ? "" : "/" + http::percentEncode(arguments.word(0));
  if (const auto answer = shown(session, checked(session.client.get("/v1/services" + name))))
    session.out << (name.empty() ? servicesTable(*answer) : instancesTable(*answer));
}

void registerService(const Session& session, const Arguments& arguments) {
  print(session, session.client.put(serviceTarget(arguments), serviceBody(arguments)));
}

void deregisterService(const Session& session, const Arguments& arguments) {
  print(session, session.client.del(serviceTarget(arguments)));
}

}  // namespace clusterkit::cli
