#include "consul/wire/registration.hpp"

#include <algorithm>

#include "api/common/service_message.hpp"
#include "base/utf8.hpp"
#include "consul/wire/errors.hpp"
#include "consul/wire/go_duration.hpp"

namespace clusterkit::consul {
namespace {

using namespace std::chrono_literals;

constexpr Duration kTimeout = 10s, kShortestRemoval = 1min, kShortestInterval = 10ms;

// Some clients send every field, and leave empty what they do not mean.
bool isGiven(const JsonBody& body, std::string_view name) {
  return body.isText(name) ? body.text(name) != "" : body.has(name);
}

// Zero when it is not given, and clients write zero for "not given".
Duration timeIn(const JsonBody& body, const char* name) {
  if (!isGiven(body, name)) return {};
  if (!body.isText(name)) return Duration(body.number(name).value_or(0));
  const std::string text = body.requiredText(name);
  const auto time = parseGoDuration(text);
  if (!time)
    http::refuseRequest("Request decode failed: " + std::string(name) + " is no time: '" + text + "'");
  return *time;
}

void readHeaders(const JsonBody& body, CheckSpec& spec) {
  const auto headers = body.object("Header");
  if (!headers) return;
  for (const std::string& name : headers->names()) {
    std::string joined;
    for (const std::string& value : headers->texts(name)) joined += (joined.empty() ? "" : ", ") + value;
    spec.headers.emplace(name, std::move(joined));
  }
}

// Empty: the check runs none.
std::vector<std::string> programIn(const JsonBody& body) {
  std::vector<std::string> words = body.texts("Args");
  if (words.empty()) words = body.texts("ScriptArgs");
  if (words.empty() && isGiven(body, "Script")) words = {"/bin/sh", "-c", body.requiredText("Script")};
  return words;
}

void takeProgram(std::vector<std::string> words, CheckSpec& spec) {
  if (words.front().find('/') == std::string::npos)
    words.insert(words.begin(), "/usr/bin/env");  // found by its name
  spec.kind = CheckKind::Script;
  spec.target = words.front();
  spec.arguments.assign(words.begin() + 1, words.end());
}

bool hasAny(const JsonBody& body, std::initializer_list<const char*> names) {
  return std::any_of(names.begin(), names.end(), [&body](const char* name) { return isGiven(body, name); });
}

void readKind(const JsonBody& body, CheckSpec& spec) {
  if (hasAny(body, {"GRPC", "UDP", "DockerContainerID", "AliasNode", "AliasService", "H2PING", "OSService"}))
    http::refuseRequest("this kind of check is not supported; use TTL, HTTP, TCP or Args");
  std::vector<std::string> program = programIn(body);
  const Duration ttl = timeIn(body, "TTL");
  if (isGiven(body, "HTTP") + isGiven(body, "TCP") + !program.empty() + (ttl > Duration{}) != 1)
    http::refuseRequest("Check type is not valid: it needs exactly one of TTL, HTTP, TCP and Args");
  if (isGiven(body, "HTTP")) {
    spec.kind = CheckKind::Http;
    spec.target = *body.text("HTTP");
    spec.method = body.text("Method").value_or("");
    spec.body = body.text("Body").value_or("");
    spec.anyCertificate = body.flag("TLSSkipVerify").value_or(false);
    spec.serverName = body.text("TLSServerName").value_or("");
    readHeaders(body, spec);
  } else if (isGiven(body, "TCP")) {
    spec.kind = CheckKind::Tcp;
    spec.target = *body.text("TCP");
  } else if (!program.empty()) {
    takeProgram(std::move(program), spec);
  } else {
    spec.interval = std::max(ttl, kShortestInterval);
    return;
  }
  spec.interval = timeIn(body, "Interval");
  spec.timeout = timeIn(body, "Timeout");
  if (spec.interval <= Duration{})
    http::refuseRequest("Check type is not valid: Interval must be > 0 for this check");
  spec.interval = std::max(spec.interval, kShortestInterval);
  spec.timeout = spec.timeout == Duration{} ? kTimeout : std::max(spec.timeout, kShortestInterval);
}

// How some clients write "no check".
bool isBlank(const JsonBody& body) {
  const std::vector<std::string> names = body.names();
  return std::none_of(names.begin(), names.end(),
                      [&body](const std::string& name) { return isGiven(body, name); });
}

std::string idIn(const JsonBody& body) {
  std::string id = body.text("CheckID").value_or("");
  return id.empty() ? body.text("ID").value_or("") : id;
}

}  // namespace

std::optional<CheckStatus> statusIn(const JsonBody& body) {
  const std::string text = body.text("Status").value_or("");
  for (const CheckStatus status : {CheckStatus::Passing, CheckStatus::Warning, CheckStatus::Critical})
    if (text == toString(status)) return status;
  if (!text.empty()) http::refuseRequest("Invalid check status: '" + text + "'");
  return std::nullopt;
}

ServiceCheck checkIn(const JsonBody& body, const std::string& defaultId) {
  ServiceCheck check;
  check.spec.id = idIn(body);
  if (check.spec.id.empty()) check.spec.id = defaultId;
  check.spec.name = body.text("Name").value_or("");
  check.spec.notes = body.text("Notes").value_or("");
  readKind(body, check.spec);
  check.spec.deregisterAfter = timeIn(body, "DeregisterCriticalServiceAfter");
  if (check.spec.deregisterAfter > Duration{})
    check.spec.deregisterAfter = std::max(check.spec.deregisterAfter, kShortestRemoval);
  check.status = statusIn(body).value_or(CheckStatus::Critical);
  return check;
}

ServiceCheck reportedCheckIn(const JsonBody& body) {
  ServiceCheck check;
  check.spec.id = idIn(body);
  check.spec.name = body.text("Name").value_or("");
  if (check.spec.id.empty()) check.spec.id = check.spec.name;
  check.spec.notes = body.text("Notes").value_or("");
  check.output = cutUtf8(body.text("Output").value_or(""), kMaxCheckOutput);
  check.status = statusIn(body).value_or(CheckStatus::Critical);
  return check;
}

void requireChangeable(const ServiceRecord& service, std::string_view check) {
  for (const ServiceCheck& one : service.checks)
    if (one.spec.id == check && service.configures(one))
      fail("check " + one.spec.id + " is in the configuration of node " + service.node + ": change it there");
}

ServiceRecord serviceIn(const JsonBody& body, const NodeId& node) {
  ServiceRecord service;
  service.node = node;
  ServiceSpec& spec = service.spec;
  spec.service = body.text("Name").value_or("");
  if (spec.service.empty()) spec.service = body.text("Service").value_or("");  // as the catalog calls it
  if (spec.service.empty()) http::refuseRequest("Missing service name");
  spec.id = body.text("ID").value_or("");
  if (spec.id.empty()) spec.id = spec.service;
  spec.address = body.text("Address").value_or("");
  const std::uint64_t port = body.number("Port").value_or(0);
  if (port > 65'535) http::refuseRequest("Port " + std::to_string(port) + " is above 65535");
  spec.port = static_cast<std::uint32_t>(port);
  spec.tags = body.texts("Tags");
  if (const auto meta = body.object("Meta")) spec.meta = meta->textMap();
  service.enableTagOverride = body.flag("EnableTagOverride").value_or(false);
  if (const auto weights = body.object("Weights")) {
    const auto weight = [&weights](const char* name) {
      const std::uint64_t number = weights->number(name).value_or(1);
      if (number > kMaxServiceWeight)
        http::refuseRequest("Weights." + std::string(name) + " " + std::to_string(number) +
                            " is above 65535");
      return static_cast<std::uint32_t>(number);
    };
    service.passingWeight = weight("Passing");
    service.warningWeight = weight("Warning");
  }
  std::vector<JsonBody> checks = body.objects("Checks");
  if (auto one = body.object("Check"); one && !isBlank(*one)) checks.insert(checks.begin(), *std::move(one));
  http::checkRegistration(spec);
  for (std::size_t i = 0; i < checks.size(); ++i)
    service.checks.push_back(checkIn(checks[i], defaultCheckId(spec.id, i, checks.size())));
  return service;
}

}  // namespace clusterkit::consul
