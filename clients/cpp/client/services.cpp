// Implements the public Services, which registers and looks up services.
#include <clusterkit/services.hpp>

#include "base/json_body.hpp"
#include "base/json_text.hpp"
#include "clients/cpp/client/requests.hpp"
#include "http/common/query.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

std::string text(Duration duration) { return std::to_string(duration.count()) + "ns"; }

std::string targetOf(const std::string& name, const std::string& id) {
  if (name.empty()) throw ClientError("invalid", "a service needs a name");
  return "/v1/services/" + http::percentEncode(name) + "/" + http::percentEncode(id.empty() ? name : id);
}

// Writes only the options that are set, because an older node rejects these fields.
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

std::string bodyOf(const NewService& service, bool clusterWide = false) {
  JsonText json;
  json.beginObject().field("address", service.address).field("port", service.port).key("tags").beginArray();
  for (const std::string& tag : service.tags) json.string(tag);
  json.endArray().key("meta").beginObject();
  for (const auto& [name, value] : service.meta) json.field(name, value);
  json.endObject().key("checks").beginArray();
  for (const NewCheck& check : service.checks) write(json, check);
  json.endArray();
  if (clusterWide) json.flag("cluster_wide", true);
  return json.endObject().take();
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

}  // namespace

struct Services::Parts {
  Parts(const std::vector<std::string>& addresses, const ClientOptions& chosen)
      : Parts(addresses, chosen, accessOf(chosen, addresses)) {}
  Parts(const std::vector<std::string>& addresses, const ClientOptions& chosen, const Access& access)
      : options(chosen),
        home({addresses.begin(), addresses.begin() + (addresses.empty() ? 0 : 1)}, access,
             Connections::Reach::OnlyGiven),
        all(addresses, access) {}

  http::ClientAnswer change(NodeRequest request, std::initializer_list<int> also = {}) {
    request.headers = {{"Idempotency-Key", hex64(random64()) + hex64(random64())}};
    return ask(home, request, std::chrono::steady_clock::now() + options.timeout, also);
  }

  const ClientOptions options;
  Connections home;  // This node holds the program's services.
  Connections all;
};

Services::Services(std::vector<std::string> addresses, ClientOptions options)
    : parts_(std::make_unique<Parts>(addresses, options)) {}

Services::~Services() = default;

void Services::add(const NewService& service) {
  parts_->change(
      {.method = http::Method::put, .target = targetOf(service.name, service.id), .body = bodyOf(service)});
}

void Services::addClusterWide(const NewService& service) {
  parts_->change({.method = http::Method::put,
                  .target = targetOf(service.name, service.id),
                  .body = bodyOf(service, true)});
}

bool Services::remove(const std::string& name, const std::string& id) {
  return parts_->change({.method = http::Method::del, .target = targetOf(name, id)}, {404}).status != 404;
}

void Services::report(const std::string& name, ServiceStatus status, const std::string& note,
                      const std::string& id) {
  parts_->change({.method = http::Method::post,
                  .target = targetOf(name, id) + wordFor(status) + "?note=" + http::percentEncode(note)});
}

std::vector<Service> Services::find(const std::string& name, const std::vector<std::string>& tags,
                                    Want want) const {
  if (name.empty()) throw ClientError("invalid", "a service needs a name");
  std::string target = "/v1/services/" + http::percentEncode(name) +
                       (want == Want::Passing ? "?passing=true" : "?passing=false");
  for (const std::string& tag : tags) target += "&tag=" + http::percentEncode(tag);
  const http::ClientAnswer response =
      ask(parts_->all, {.target = target}, std::chrono::steady_clock::now() + parts_->options.timeout);
  return read([&response] {
    std::vector<Service> found;
    for (const JsonBody& one : JsonBody(response.body).objects("instances"))
      found.push_back(parseServiceInstance(one));
    return found;
  });
}

}  // namespace clusterkit
