#include "consul/wire/check_fields.hpp"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

#include "base/utf8.hpp"
#include "consul/wire/errors.hpp"

namespace clusterkit::consul {
namespace {

using namespace std::chrono_literals;

constexpr Duration kMinRemoval = 1min, kMinInterval = 10ms;

// The fields that define a probe. As in Consul, a field of another kind of check has no effect, such as
// Method next to TCP.
constexpr const char* kProbeFields =
    "TTL HTTP TCP GRPC Args ScriptArgs Script Interval Timeout Method Header Body TLSSkipVerify "
    "TLSServerName "
    "TCPUseTLS GRPCUseTLS DisableRedirects SuccessBeforePassing FailuresBeforeWarning FailuresBeforeCritical "
    "OutputMaxSize DeregisterCriticalServiceAfter Shell H2PingUseTLS";
// The catalog derives these fields itself, but clients send back what they have read.
constexpr const char* kDerivedFields =
    " ServiceName ServiceTags Type Interval Timeout CreateIndex ModifyIndex";

[[noreturn]] void refuseCheck(const std::string& why) { http::refuseRequest("Invalid check: " + why); }

std::uint32_t parseCount(const RequestFields& fields, std::string_view name) {
  if (!fields.isSet(name)) return 0;
  return static_cast<std::uint32_t>(
      std::min<std::uint64_t>(fields.number(name).value_or(0), std::numeric_limits<std::uint32_t>::max()));
}

void readCertificate(const RequestFields& fields, CheckSpec& spec) {
  spec.anyCertificate = fields.flag("TLSSkipVerify");
  spec.serverName = fields.text("TLSServerName");
}

void readHttp(const RequestFields& fields, CheckSpec& spec) {
  spec.kind = CheckKind::Http;
  spec.target = fields.text("HTTP");
  spec.method = fields.text("Method");
  spec.body = fields.text("Body");
  spec.noRedirects = fields.isSet("DisableRedirects") && fields.flag("DisableRedirects");
  readCertificate(fields, spec);
  const JsonBody headers = fields.map("Header");
  for (const std::string& name : headers.names()) {
    std::string list;
    for (const std::string& value : headers.texts(name)) list += (list.empty() ? "" : ", ") + value;
    spec.headers.emplace(name, std::move(list));
  }
}

// `name` is "TCP" or "GRPC".
void readConnection(const RequestFields& fields, const std::string& name, CheckSpec& spec) {
  spec.target = fields.text(name);
  spec.tls = fields.isSet(name + "UseTLS") && fields.flag(name + "UseTLS");
  if (spec.tls) readCertificate(fields, spec);
}

// Returns the program and its arguments, or an empty list if the check runs none.
std::vector<std::string> parseProgram(const RequestFields& fields) {
  std::vector<std::string> words = fields.texts("Args");
  if (words.empty()) words = fields.texts("ScriptArgs");
  if (words.empty() && fields.isSet("Script")) words = {"/bin/sh", "-c", fields.text("Script")};
  return words;
}

void takeProgram(std::vector<std::string> words, CheckSpec& spec) {
  // env searches the PATH for the program.
  if (words.front().find('/') == std::string::npos) words.insert(words.begin(), "/usr/bin/env");
  spec.kind = CheckKind::Script;
  spec.target = words.front();
  spec.arguments.assign(words.begin() + 1, words.end());
}

// Returns false if the check names nothing to probe.
bool readTarget(const RequestFields& fields, CheckSpec& spec) {
  for (const char* kind : {"UDP", "DockerContainerID", "AliasNode", "AliasService", "H2PING", "OSService"})
    if (fields.isSet(kind))
      refuseCheck(std::string(kind) + " is not supported; use TTL, HTTP, TCP, GRPC or Args");
  std::vector<std::string> program = parseProgram(fields);
  const int targets = fields.isSet("HTTP") + fields.isSet("TCP") + fields.isSet("GRPC") + !program.empty();
  if (targets > 1) refuseCheck("it may have only one of HTTP, TCP, GRPC and Args");
  if (fields.isSet("HTTP")) {
    readHttp(fields, spec);
  } else if (fields.isSet("TCP")) {
    spec.kind = CheckKind::Tcp;
    readConnection(fields, "TCP", spec);
  } else if (fields.isSet("GRPC")) {
    spec.kind = CheckKind::Grpc;
    readConnection(fields, "GRPC", spec);
  } else if (!program.empty()) {
    takeProgram(std::move(program), spec);
  }
  return targets == 1;
}

// The thresholds apply only to probes. A report changes the status at once, as in Consul.
void readCounts(const RequestFields& fields, CheckSpec& spec) {
  spec.successesBeforePassing = parseCount(fields, "SuccessBeforePassing");
  spec.failuresBeforeWarning = parseCount(fields, "FailuresBeforeWarning");
  spec.failuresBeforeCritical = parseCount(fields, "FailuresBeforeCritical");
  if (spec.failuresBeforeWarning > std::max(spec.failuresBeforeCritical, 1U))
    refuseCheck("FailuresBeforeWarning can't be higher than FailuresBeforeCritical");
}

// Clients send zero for an unset duration.
Duration timeOr(const RequestFields& fields, std::string_view name, Duration fallback, Duration least) {
  const Duration time = fields.time(name);
  return time == Duration{} ? fallback : std::max(time, least);
}

// The interval stays zero for a check without a target and without TTL, and for a probe without Interval.
void readProbe(const RequestFields& fields, CheckSpec& spec) {
  spec.interval = timeOr(fields, "TTL", {}, kMinInterval);
  if (readTarget(fields, spec)) {
    if (spec.interval != Duration{}) refuseCheck("Interval and TTL cannot both be specified");
    spec.interval = timeOr(fields, "Interval", {}, kMinInterval);
    spec.timeout = timeOr(fields, "Timeout", kCheckTimeout, kMinInterval);
    readCounts(fields, spec);
  }
  spec.deregisterAfter = timeOr(fields, "DeregisterCriticalServiceAfter", {}, kMinRemoval);
  const std::uint32_t outputBytes = parseCount(fields, "OutputMaxSize");
  spec.outputBytes = outputBytes < kMaxCheckOutput ? outputBytes : 0;  // it can only lower the limit
}

ServiceCheck parseNamedCheck(const RequestFields& fields, const std::string& defaultId) {
  ServiceCheck check;
  check.spec.id = fields.text("CheckID");
  if (check.spec.id.empty()) check.spec.id = fields.text("ID");
  if (check.spec.id.empty()) check.spec.id = defaultId;
  check.spec.name = fields.text("Name");
  check.spec.notes = fields.text("Notes");
  check.status = parseStatus(fields).value_or(CheckStatus::Critical);
  return check;
}

}  // namespace

std::optional<CheckStatus> parseStatus(const RequestFields& fields) {
  const std::string text = fields.text("Status");
  for (const CheckStatus status : {CheckStatus::Passing, CheckStatus::Warning, CheckStatus::Critical})
    if (text == toString(status)) return status;
  if (!text.empty()) http::refuseRequest("Invalid check status: '" + text + "'");
  return std::nullopt;
}

ServiceCheck parseAgentCheck(const RequestFields& fields, const std::string& defaultId,
                             IgnoredFields& ignored) {
  ServiceCheck check = parseNamedCheck(fields, defaultId);
  readProbe(fields, check.spec);
  ignored.refuseOthers(fields, std::string(kProbeFields) + " CheckID ID Name Notes Status ServiceID Token");
  if (check.spec.interval != Duration{}) return check;
  refuseCheck(check.spec.kind == CheckKind::Ttl
                  ? "TTL must be > 0 for TTL checks; others have HTTP, TCP, GRPC or Args"
                  : "Interval must be > 0 for Script, HTTP, or TCP checks, and for GRPC");
}

ServiceCheck parseReportedCheck(const RequestFields& fields, IgnoredFields& ignored) {
  for (const char* probe : {"TTL", "HTTP", "TCP", "GRPC", "Args", "ScriptArgs", "Script"})
    if (fields.isSet(probe))
      http::refuseRequest("Request decode failed: " + unknownField(probe) + "; it belongs into Definition");
  ignored.refuseOthers(
      fields, std::string("Node CheckID ID Name Notes Status Output ServiceID Definition") + kDerivedFields);
  ServiceCheck check = parseNamedCheck(fields, fields.text("Name"));
  CheckSpec& spec = check.spec;
  if (const auto definition = fields.isSet("Definition") ? fields.object("Definition") : std::nullopt) {
    // Older Go clients send each duration in two fields.
    definition->refuseMeaningful(std::string(kProbeFields) +
                                 " IntervalDuration TimeoutDuration DeregisterCriticalServiceAfterDuration");
    readProbe(*definition, spec);
    if (spec.kind != CheckKind::Ttl && spec.interval == Duration{}) spec.interval = kCheckInterval;
  }
  check.output = cutUtf8(fields.text("Output"), spec.outputBytes != 0 ? spec.outputBytes : kMaxCheckOutput);
  return check;
}

}  // namespace clusterkit::consul
