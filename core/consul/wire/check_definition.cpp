#include "consul/wire/check_definition.hpp"

#include "services/spec/check_target.hpp"

namespace clusterkit::consul {
namespace {

// `unit` must be a power of ten.
std::string withFraction(Duration::rep count, Duration::rep unit) {
  std::string fraction = std::to_string(unit + count % unit).substr(1);
  fraction.erase(fraction.find_last_not_of('0') + 1);
  return std::to_string(count / unit) + (fraction.empty() ? "" : ".") + fraction;
}

void writeTarget(JsonText& json, const CheckSpec& spec) {
  switch (spec.kind) {
    case CheckKind::Ttl: json.field("TTL", formatGoDuration(spec.interval)); return;
    case CheckKind::Tcp: json.field("TCP", spec.target).flag("TCPUseTLS", spec.tls); break;
    case CheckKind::Grpc: json.field("GRPC", spec.target).flag("GRPCUseTLS", spec.tls); break;
    case CheckKind::Script:
      json.key("ScriptArgs").beginArray().string(shownTarget(spec));
      if (!spec.arguments.empty()) json.string("***");
      json.endArray();
      break;
    case CheckKind::Http:
      json.field("HTTP", spec.target).field("Method", spec.method).field("Body", spec.body);
      json.flag("DisableRedirects", spec.noRedirects).key("Header").beginObject();
      for (const auto& [name, value] : spec.headers) json.key(name).beginArray().string(value).endArray();
      json.endObject();
      break;
  }
  json.flag("TLSSkipVerify", spec.anyCertificate).field("TLSServerName", spec.serverName);
  json.field("Interval", formatGoDuration(spec.interval)).field("Timeout", formatGoDuration(spec.timeout));
}

}  // namespace

std::string formatGoDuration(Duration time) {
  constexpr Duration::rep kMicro = 1000, kMilli = 1000 * kMicro, kSecond = 1000 * kMilli,
                          kMinute = 60 * kSecond;
  const Duration::rep count = time.count(), minutes = count / kMinute;
  if (count == 0) return "0s";
  if (count < kMicro) return std::to_string(count) + "ns";
  if (count < kMilli) return withFraction(count, kMicro) + "µs";
  if (count < kSecond) return withFraction(count, kMilli) + "ms";
  std::string text = minutes >= 60 ? std::to_string(minutes / 60) + 'h' : "";
  if (minutes > 0) text += std::to_string(minutes % 60) + 'm';
  return text + withFraction(count % kMinute, kSecond) + 's';
}

void writeDefinition(JsonText& json, const CheckSpec& spec) {
  writeTarget(json.key("Definition").beginObject(), spec);
  if (spec.deregisterAfter != Duration{})
    json.field("DeregisterCriticalServiceAfter", formatGoDuration(spec.deregisterAfter));
  if (spec.outputBytes != 0) json.field("OutputMaxSize", std::uint64_t{spec.outputBytes});
  json.endObject();
}

}  // namespace clusterkit::consul
