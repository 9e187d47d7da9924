#include "api/common/service_message.hpp"

#include <algorithm>
#include <limits>

#include "base/text.hpp"
#include "base/units.hpp"
#include "net/address.hpp"
#include "services/spec/check_target.hpp"

namespace clusterkit::http {
namespace {

using namespace std::chrono_literals;

std::uint32_t small(const JsonBody& body, std::string_view name, std::uint32_t fallback) {
  const std::uint64_t number = body.number(name).value_or(fallback);
  return static_cast<std::uint32_t>(
      std::min<std::uint64_t>(number, std::numeric_limits<std::uint32_t>::max()));
}

Duration parseDurationField(const JsonBody& body, std::string_view name, Duration fallback) {
  const auto text = body.text(name);
  if (!text) return fallback;
  const auto duration = parseDuration(*text);
  if (!duration)
    refuseRequest("field checks[]." + std::string(name) + ": '" + *text +
                  "' is not a duration; expected 500ms, 10s, 5m");
  return *duration;
}

CheckStatus parseStatus(const JsonBody& body) {
  const std::string text = body.text("status").value_or("critical");
  for (const CheckStatus status : {CheckStatus::Passing, CheckStatus::Warning, CheckStatus::Critical})
    if (text == toString(status)) return status;
  refuseRequest("field checks[].status: '" + text + "'; expected passing, warning or critical");
}

// Clients that are generated from openapi.yaml send defaults and empty collections for the fields of all
// kinds of checks.
bool hasDefaultValue(const JsonBody& body, std::string_view name) {
  if (name == "script") return body.texts(name).empty();
  if (name == "headers") return !body.has(name) || body.requiredObject(name).names().empty();
  if (name == "method") return body.text(name).value_or("GET") == "GET";
  if (name == "interval") return parseDurationField(body, name, kCheckInterval) == kCheckInterval;
  if (name == "timeout") return parseDurationField(body, name, kCheckTimeout) == kCheckTimeout;
  return (name == "tls" || name == "any_certificate" || name == "no_redirects") &&
         !body.flag(name).value_or(false);
}

// The field that holds a check's target determines its kind.
CheckKind parseKind(const JsonBody& body) {
  std::optional<CheckKind> found;
  for (const CheckKind kind :
       {CheckKind::Ttl, CheckKind::Http, CheckKind::Tcp, CheckKind::Grpc, CheckKind::Script}) {
    if (!body.has(toString(kind)) || hasDefaultValue(body, toString(kind))) continue;
    if (found) refuseRequest("a check has one of ttl, http, tcp, grpc and script");
    found = kind;
  }
  if (found) return *found;
  if (body.has("script"))
    refuseRequest("field checks[].script is empty; expected [\"/path/of/program\", \"argument\"]");
  std::string given;
  for (const std::string& name : body.names()) given += (given.empty() ? "; this one has " : ", ") + name;
  refuseRequest("a check has ttl, http, tcp, grpc or script" + given);
}

void takeTarget(CheckSpec& spec, const JsonBody& body) {
  if (spec.kind == CheckKind::Script) {
    std::vector<std::string> command = body.texts("script");
    spec.target = std::move(command.front());
    spec.arguments.assign(std::next(command.begin()), command.end());
  } else if (spec.kind != CheckKind::Ttl) {
    spec.target = body.requiredText(toString(spec.kind));
  }
}

void allowFields(const JsonBody& body, const std::vector<std::string>& allowed) {
  for (const std::string& name : body.names())
    if (std::ranges::count(allowed, name) == 0 && !hasDefaultValue(body, name))
      refuseRequest("field checks[]." + oneLine(name) + " is not known here; allowed: " + joined(allowed));
}

void allowFieldsOf(CheckKind kind, const JsonBody& body) {
  const auto ofAll = [&](auto... more) {
    allowFields(body, {std::string(toString(kind)), "id", "name", "notes", "status", "deregister_after",
                       "output_bytes", more...});
  };
  const auto ofRuns = [&](auto... more) {
    ofAll("interval", "timeout", "successes_before_passing", "failures_before_warning",
          "failures_before_critical", more...);
  };
  switch (kind) {
    case CheckKind::Ttl: return ofAll();
    case CheckKind::Script: return ofRuns();
    case CheckKind::Http:
      return ofRuns("method", "headers", "body", "no_redirects", "any_certificate", "server_name");
    case CheckKind::Tcp:
    case CheckKind::Grpc: return ofRuns("tls", "any_certificate", "server_name");
  }
}

// allowFieldsOf() has already refused the options of other kinds of checks, except for their defaults.
void takeOptions(CheckSpec& spec, const JsonBody& body) {
  if (spec.kind == CheckKind::Http) spec.method = body.text("method").value_or("");
  if (const auto headers = body.object("headers")) spec.headers = headers->textMap();
  spec.body = body.text("body").value_or("");
  spec.noRedirects = body.flag("no_redirects").value_or(false);
  spec.tls = body.flag("tls").value_or(false);
  spec.anyCertificate = body.flag("any_certificate").value_or(false);
  spec.serverName = body.text("server_name").value_or("");
  spec.successesBeforePassing = small(body, "successes_before_passing", 0);
  spec.failuresBeforeWarning = small(body, "failures_before_warning", 0);
  spec.failuresBeforeCritical = small(body, "failures_before_critical", 0);
  spec.outputBytes = small(body, "output_bytes", 0);
}

ServiceCheck parseCheck(const JsonBody& body, const std::string& fallbackId) {
  ServiceCheck check;
  CheckSpec& spec = check.spec;
  spec.kind = parseKind(body);
  allowFieldsOf(spec.kind, body);
  spec.id = body.text("id").value_or(fallbackId);
  spec.name = body.text("name").value_or("");
  spec.notes = body.text("notes").value_or("");
  takeTarget(spec, body);
  takeOptions(spec, body);
  const bool reports = spec.kind == CheckKind::Ttl;
  spec.interval =
      reports ? parseDurationField(body, "ttl", {}) : parseDurationField(body, "interval", kCheckInterval);
  if (!reports) spec.timeout = parseDurationField(body, "timeout", kCheckTimeout);
  spec.deregisterAfter = parseDurationField(body, "deregister_after", {});
  check.status = parseStatus(body);
  return check;
}

void writeTexts(JsonText& json, const std::vector<std::string>& texts) {
  json.beginArray();
  for (const std::string& text : texts) json.string(text);
  json.endArray();
}

void writeOptions(JsonText& json, const CheckSpec& spec) {
  if (spec.tls) json.flag("tls", true);
  if (spec.noRedirects) json.flag("no_redirects", true);
  const auto number = [&json](std::string_view name, std::uint32_t value) {
    if (value != 0) json.field(name, value);
  };
  number("successes_before_passing", spec.successesBeforePassing);
  number("failures_before_warning", spec.failuresBeforeWarning);
  number("failures_before_critical", spec.failuresBeforeCritical);
  number("output_bytes", spec.outputBytes);
}

// Headers and bodies may have credentials in them: they are not shown.
void writeCheck(JsonText& json, const ServiceCheck& check) {
  const CheckSpec& spec = check.spec;
  json.beginObject().field("id", spec.id).field("name", spec.name).field("kind", toString(spec.kind));
  json.field("status", toString(check.status)).field("output", check.output).field("notes", spec.notes);
  if (spec.kind != CheckKind::Ttl) json.field("target", shownTarget(spec));
  json.field(spec.kind == CheckKind::Ttl ? "ttl" : "interval", formatDuration(spec.interval));
  if (spec.kind != CheckKind::Ttl) json.field("timeout", formatDuration(spec.timeout));
  if (spec.deregisterAfter > Duration{}) json.field("deregister_after", formatDuration(spec.deregisterAfter));
  writeOptions(json, spec);
  json.field("changed_at", check.changedAt.value).endObject();
}

std::string firstLine(const std::string& text) { return text.substr(0, text.find('\n')); }

// Returns the maintenance, and the first line of the output of the worst other check.
std::string problemOfChecks(const ServiceRecord& service) {
  std::string maintenance, failure;
  CheckStatus status = CheckStatus::Passing;
  for (const ServiceCheck& check : service.checks) {
    if (check.status != CheckStatus::Passing && isMaintenance(check.spec.id)) {
      maintenance = check.spec.notes.empty() ? "maintenance" : "maintenance: " + firstLine(check.spec.notes);
    } else if (check.status > status) {
      status = check.status;
      failure = firstLine(check.output);
      if (failure.empty()) failure = "check " + check.spec.id + " has not passed";
    }
  }
  return maintenance + (maintenance.empty() || failure.empty() ? "" : "; ") + failure;
}

std::string problemOf(const ClusterState& state, const ServiceRecord& service) {
  const NodeRecord* member = state.findNode(service.node);
  if (member != nullptr && !isLive(member->status))
    return member->status == NodeStatus::Left ? "its node has left" : "its node is down";
  const ServiceRecord* ofNode = findService(state, service.node, "");
  if (ofNode != nullptr && checkedStatus(*ofNode) > checkedStatus(service))
    return "its node: " + problemOfChecks(*ofNode);
  return problemOfChecks(service);
}

}  // namespace

ServiceRecord parseService(const JsonBody& body, const NodeId& node, const std::string& name,
                           const std::string& id) {
  body.allowOnly(
      {"address", "port", "tags", "meta", "weights", "enable_tag_override", "cluster_wide", "checks"});
  ServiceRecord service;
  service.node = node;
  service.spec.service = name;
  service.spec.id = id;
  service.spec.address = body.text("address").value_or("");
  service.spec.port = small(body, "port", 0);
  service.spec.tags = body.texts("tags");
  if (const auto meta = body.object("meta")) service.spec.meta = meta->textMap();
  if (const auto weights = body.object("weights")) {
    weights->allowOnly({"passing", "warning"});
    service.passingWeight = small(*weights, "passing", 1);
    service.warningWeight = small(*weights, "warning", 1);
  }
  service.enableTagOverride = body.flag("enable_tag_override").value_or(false);
  service.clusterWide = body.flag("cluster_wide").value_or(false);
  if (service.clusterWide && service.spec.address.empty())
    refuseRequest("a cluster-wide instance needs its own address, because it can move to another node");
  const std::vector<JsonBody> checks = body.objects("checks");
  for (std::size_t i = 0; i < checks.size(); ++i)
    service.checks.push_back(parseCheck(checks[i], defaultCheckId(id, i, checks.size())));
  return service;
}

void checkRegistration(const ServiceSpec& service) {
  if (service.service == "consul") refuseRequest("service consul: the nodes themselves have this name");
  const std::string& host = service.address;
  const bool ipv6 = host.find(':') != std::string::npos;
  if (!host.empty() && !parseAddress((ipv6 ? "[" + host + "]" : host) + ":0"))
    refuseRequest("address '" + host + "' is not a host; expected a name or an IP address, without a port");
}

void clearWildcardAddress(ServiceRecord& service) {
  const std::string& host = service.spec.address;
  if (host == "[::]" || Address{host, 0}.isWildcard()) service.spec.address.clear();
}

void writeService(JsonText& json, const ClusterState& state, const ServiceView& instance) {
  const ServiceRecord& service = *instance.service;
  const ServiceSpec& spec = service.spec;
  json.beginObject().field("service", spec.service).field("id", spec.id).field("node", service.node);
  json.field("address", hostOf(state, service)).field("port", spec.port);
  json.field("status", toString(instance.status));
  writeTexts(json.key("tags"), spec.tags);
  json.key("meta").beginObject();
  for (const auto& [name, value] : spec.meta) json.field(name, value);
  json.endObject().key("weights").beginObject().field("passing", service.passingWeight);
  json.field("warning", service.warningWeight).endObject();
  json.flag("enable_tag_override", service.enableTagOverride).flag("configured", service.fixed);
  if (service.clusterWide) json.flag("cluster_wide", true);
  json.key("checks").beginArray();
  for (const ServiceCheck& check : service.checks) writeCheck(json, check);
  json.endArray().field("created_at", service.createdAt.value).field("changed_at", service.changedAt.value);
  json.field("problem", problemOf(state, service)).endObject();
}

}  // namespace clusterkit::http
