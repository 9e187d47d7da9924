#include "clients/cpp/client/discovery/service_requests.hpp"

#include <algorithm>

#include "base/json_text.hpp"
#include "clients/cpp/client/instance_id.hpp"
#include "clients/cpp/client/note.hpp"
#include "clients/cpp/client/requests.hpp"
#include "http/client/content_coding.hpp"
#include "http/common/query.hpp"

namespace clusterkit {
namespace {

std::string text(Duration duration) { return std::to_string(duration.count()) + "ns"; }

// Writes only the options that are set, so that the node's defaults apply to the others.
void writeOptions(JsonText& json, const NewCheck& check) {
  if (check.tls) json.flag("tls", true);
  if (!check.serverName.empty()) json.field("server_name", check.serverName);
  if (check.anyCertificate) json.flag("any_certificate", true);
  if (check.noRedirects) json.flag("no_redirects", true);
  const auto number = [&json](std::string_view name, std::uint32_t value) {
    if (value != 0) json.field(name, value);
  };
  number("successes_before_passing", check.successesBeforePassing);
  number("failures_before_warning", check.failuresBeforeWarning);
  number("failures_before_critical", check.failuresBeforeCritical);
  number("output_bytes", check.outputBytes);
}

// The node validates the check.
void write(JsonText& json, const NewCheck& check) {
  json.beginObject();
  if (!check.http.empty()) json.field("http", check.http);
  if (!check.tcp.empty()) json.field("tcp", check.tcp);
  if (!check.grpc.empty()) json.field("grpc", check.grpc);
  writeOptions(json, check);
  if (check.ttl > Duration{})
    json.field("ttl", text(check.ttl));
  else
    json.field("interval", text(check.interval)).field("timeout", text(check.timeout));
  json.field("deregister_after", text(check.deregisterAfter)).endObject();
}

const char* nameOf(ServiceStatus status) {
  if (status == ServiceStatus::Passing) return "passing";
  return status == ServiceStatus::Warning ? "warning" : "critical";
}

void write(JsonText& json, const Heartbeat& check) {
  json.beginObject()
      .field("id", check.id)
      .field("ttl", text(check.ttl))
      .field("status", nameOf(check.status));
  json.field("deregister_after", text(check.deregisterAfter)).endObject();
}

std::string serviceTarget(const std::string& name) {
  if (name.empty()) throw ClientError("invalid", "a service needs a name");
  return "/v1/services/" + http::percentEncode(name);
}

ServiceStatus parseStatus(const std::string& word) {
  if (word == "passing") return ServiceStatus::Passing;
  return word == "warning" ? ServiceStatus::Warning : ServiceStatus::Critical;
}

const char* wordFor(ServiceStatus status) {
  switch (status) {
    case ServiceStatus::Passing: return "/pass";
    case ServiceStatus::Warning: return "/warn";
    case ServiceStatus::Critical: break;
  }
  return "/fail";
}

Service parseServiceInstance(const JsonBody& body) {
  Service service;
  service.name = body.requiredText("service");
  service.id = body.requiredText("id");
  service.node = body.requiredText("node");
  service.address = body.text("address").value_or("");
  service.port = static_cast<std::uint16_t>(body.number("port").value_or(0));
  service.tags = body.texts("tags");
  if (const auto meta = body.object("meta")) service.meta = meta->textMap();
  service.status = parseStatus(body.requiredText("status"));
  return service;
}

JsonBody parseListBody(const http::ClientAnswer& response) try {
  return JsonBody(http::decodedBody(response));
} catch (const http::ClientError& error) {
  throw JsonError(error.what());
}

}  // namespace

std::string instanceIdOf(const NewService& service, bool clusterWide) {
  if (!service.id.empty()) return service.id;
  return clusterWide ? derivedInstanceId(service.name, service.address, service.port) : service.name;
}

std::string instanceTarget(const std::string& name, const std::string& id) {
  return serviceTarget(name) + "/" + http::percentEncode(id.empty() ? name : id);
}

std::string reportTarget(const std::string& name, const std::string& id, ServiceStatus status,
                         const std::string& note) {
  return instanceTarget(name, id) + wordFor(status) + "?note=" + encodeNote(note);
}

std::string listTarget(const std::string& name, const std::vector<std::string>& tags, Services::Want want) {
  std::string target =
      serviceTarget(name) + (want == Services::Want::Passing ? "?passing=true" : "?passing=false");
  for (const std::string& tag : tags) target += "&tag=" + http::percentEncode(tag);
  return target;
}

bool hasActiveCheck(const NewService& service) {
  return std::any_of(service.checks.begin(), service.checks.end(), [](const NewCheck& check) {
    return !check.http.empty() || !check.tcp.empty() || !check.grpc.empty();
  });
}

std::string registrationBody(const NewService& service, bool clusterWide,
                             const std::optional<Heartbeat>& heartbeat) {
  JsonText json;
  json.beginObject().field("address", service.address).field("port", service.port).key("tags").beginArray();
  for (const std::string& tag : service.tags) json.string(tag);
  json.endArray().key("meta").beginObject();
  for (const auto& [name, value] : service.meta) json.field(name, value);
  json.endObject().key("checks").beginArray();
  for (const NewCheck& check : service.checks) write(json, check);
  if (heartbeat) write(json, *heartbeat);
  json.endArray();
  if (clusterWide) json.flag("cluster_wide", true);
  return json.endObject().take();
}

std::vector<Service> parseInstances(const http::ClientAnswer& response) {
  return read([&] {
    std::vector<Service> found;
    for (const JsonBody& one : parseListBody(response).objects("instances"))
      found.push_back(parseServiceInstance(one));
    return found;
  });
}

ServiceChanges parseServiceChanges(const http::ClientAnswer& response) {
  return read([&] {
    const JsonBody body = parseListBody(response);
    const std::optional<bool> full = body.flag("full");
    if (!full) throw JsonError("field full is missing");
    ServiceChanges parsed{body.requiredText("cursor"), *full, {}};
    for (const JsonBody& one : body.objects("removed"))
      parsed.changes[{one.requiredText("node"), one.requiredText("id")}] = std::nullopt;
    for (const JsonBody& one : body.objects("instances")) {
      Service instance = parseServiceInstance(one);
      std::optional<Service>& change = parsed.changes[{instance.node, instance.id}];
      change = std::move(instance);
    }
    return parsed;
  });
}

}  // namespace clusterkit
