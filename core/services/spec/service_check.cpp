#include "services/spec/service_check.hpp"

#include <algorithm>

#include "services/spec/check_limits.hpp"
#include "services/spec/service.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kMaxCheckIdBytes = 256;  // room for the id of its service, and a prefix
constexpr std::uint32_t kMaxInARow = 1'000'000;
constexpr Duration kMinCheckDuration = 10ms, kMaxCheckDuration = 24h * 365;
constexpr const char* kNodeMaintenance = "_node_maintenance";
constexpr const char* kServiceMaintenance = "_service_maintenance:";

bool isDuration(Duration duration) { return duration >= kMinCheckDuration && duration <= kMaxCheckDuration; }

std::string faultOfTimes(const CheckSpec& spec) {
  const bool forEver = spec.kind == CheckKind::Ttl && spec.interval == Duration{};
  if (!forEver && !isDuration(spec.interval))
    return spec.kind == CheckKind::Ttl ? "a time to live is 0 or from 10ms to a year"
                                       : "an interval is from 10ms to a year";
  if (spec.kind != CheckKind::Ttl && !isDuration(spec.timeout)) return "a timeout is from 10ms to a year";
  if (spec.deregisterAfter != Duration{} && !isDuration(spec.deregisterAfter))
    return "deregister_after is 0 or from 10ms to a year";
  return {};
}

// `apply` calls this. For a check without these fields, it must decide as nodes below feature level 2 do.
std::string faultOfOptions(const CheckSpec& spec) {
  if (spec.tls && spec.kind != CheckKind::Tcp && spec.kind != CheckKind::Grpc)
    return "tls is for tcp and grpc; an http check uses TLS with https://";
  if (spec.noRedirects && spec.kind != CheckKind::Http) return "only an http check has redirects";
  const std::uint32_t most =
      std::max({spec.successesBeforePassing, spec.failuresBeforeWarning, spec.failuresBeforeCritical});
  if (most > 0 && spec.kind == CheckKind::Ttl) return "a check with a time to live counts no results";
  if (most > kMaxInARow) return "a count of successes or failures is 1000000 at most";
  if (spec.failuresBeforeWarning > std::max(spec.failuresBeforeCritical, 1u))
    return "failures_before_warning is above failures_before_critical";
  if (spec.outputBytes > kMaxCheckOutput) return "output_bytes is 4096 at most";
  return {};
}

std::string faultOf(const CheckSpec& spec) {
  if (!isServiceText(spec.name) || !isServiceText(spec.notes))
    return "name and notes are one line of up to 1024 bytes";
  if (spec.kind != CheckKind::Ttl && (spec.target.empty() || !isServiceText(spec.target)))
    return "the target is one line of 1 to 1024 bytes";
  if (spec.arguments.size() > kMaxCheckParts || spec.headers.size() > kMaxCheckParts)
    return "more than 64 arguments or headers";
  if (!std::all_of(spec.arguments.begin(), spec.arguments.end(), isServiceText))
    return "an argument is one line of up to 1024 bytes";
  for (const auto& [name, value] : spec.headers)
    if (!isCheckWord(name) || !isServiceText(value))
      return "a header has letters, digits and '-' as its name, and one line";
  if (!spec.method.empty() && !isCheckWord(spec.method)) return "the method is one word";
  if (!isServiceText(spec.serverName)) return "the server name is one line of up to 1024 bytes";
  if (spec.body.size() > kMaxCheckBodyBytes) return "the body has more than 16 KiB";
  const std::string fault = faultOfTimes(spec);
  return fault.empty() ? faultOfOptions(spec) : fault;
}

}  // namespace

std::string_view toString(CheckKind kind) {
  switch (kind) {
    case CheckKind::Ttl: return "ttl";
    case CheckKind::Http: return "http";
    case CheckKind::Tcp: return "tcp";
    case CheckKind::Script: return "script";
    case CheckKind::Grpc: return "grpc";
  }
  return {};
}

std::string_view toString(CheckStatus status) {
  switch (status) {
    case CheckStatus::Passing: return "passing";
    case CheckStatus::Warning: return "warning";
    case CheckStatus::Critical: return "critical";
  }
  return {};
}

std::string defaultCheckId(const std::string& service, std::size_t number, std::size_t count) {
  return "service:" + service + (count > 1 ? ":" + std::to_string(number + 1) : "");
}

std::string maintenanceCheckId(const std::string& service) {
  return service.empty() ? kNodeMaintenance : kServiceMaintenance + service;
}

bool isMaintenance(std::string_view check) {
  return check == kNodeMaintenance || check.starts_with(kServiceMaintenance);
}

std::string checkCheckSpec(const CheckSpec& spec) {
  if (spec.id.empty() || spec.id.size() > kMaxCheckIdBytes || !isServiceText(spec.id))
    return "a check's id must have 1 to 256 bytes without control characters";
  const std::string fault = faultOf(spec);
  return fault.empty() ? fault : "check " + spec.id + ": " + fault;
}

}  // namespace clusterkit
