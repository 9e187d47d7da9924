#include "api/admin/expiries.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/api_states.hpp"

namespace clusterkit::http {
namespace {

std::chrono::seconds timeLeft(const facade::CertificateEnd& certificate, WallTime now) {
  return certificate.ends - std::chrono::floor<std::chrono::seconds>(now);
}

// Returns the time until the last administrator's token expires, or 0 if none is left. Returns nothing while
// authentication is disabled, or if such a token never expires.
std::optional<std::chrono::seconds> administrationLeft(const ClusterState& state, WallTime now) {
  if (!state.accessClosed) return std::nullopt;
  const WallTime until = administeredUntil(state.tokens, now).value_or(now);
  if (until == WallTime::max()) return std::nullopt;
  return std::chrono::ceil<std::chrono::seconds>(until - now);
}

void endExpiry(JsonText& json, std::chrono::seconds left, std::chrono::seconds warning) {
  json.field("seconds_left", static_cast<std::uint64_t>(std::max(left, std::chrono::seconds()).count()));
  json.flag("soon", left <= warning).endObject();
}

}  // namespace

void writeExpiries(JsonText& json, const std::vector<facade::CertificateEnd>& certificates,
                   const ClusterState& state, WallTime now) {
  const auto token = administrationLeft(state, now);
  if (certificates.empty() && !token) return;
  json.key("expiries").beginArray();
  for (const facade::CertificateEnd& one : certificates) {
    json.beginObject().field("what", one.kind).field("port", one.port);
    if (!one.name.empty()) json.field("name", one.name);
    if (one.renewalRefused) json.flag("renewal_refused", true);
    endExpiry(json, timeLeft(one, now),
              std::min<std::chrono::seconds>((one.ends - one.begins) / 5, kCertificateWarning));
  }
  if (token)
    endExpiry(json.beginObject().field("what", toString(ExpiryKind::AdminToken)), *token, kTokenWarning);
  json.endArray();
}

void writeExpiringTokens(JsonText& json, const std::vector<ExpiringToken>& tokens) {
  if (tokens.empty()) return;
  json.key("expiring_tokens").beginArray();
  for (const ExpiringToken& token : tokens) {
    json.beginObject().field("name", token.name).flag("former_secret", token.isFormerSecret);
    json.field("seconds_left", static_cast<std::uint64_t>(token.left.count())).endObject();
  }
  json.endArray();
}

std::vector<MetricFamily> expiryMetrics(const std::vector<facade::CertificateEnd>& certificates,
                                        const ClusterState& state, WallTime now) {
  const auto sample = [](std::vector<MetricFamily::Label> labels, std::chrono::seconds time) {
    return MetricFamily::Sample{std::move(labels), static_cast<double>(time.count()), 0, {}};
  };
  constexpr auto kGauge = MetricFamily::Type::Gauge;
  MetricFamily left{
      "clusterkit_certificate_seconds_left",
      "Time until this node's certificate, or its first CA certificate, expires; negative afterwards.",
      kGauge,
      {}};
  MetricFamily lifetime{
      "clusterkit_certificate_lifetime_seconds", "Total validity period of the certificate.", kGauge, {}};
  for (const facade::CertificateEnd& one : certificates) {
    left.samples.push_back(sample({{"port", one.port}, {"kind", one.kind}}, timeLeft(one, now)));
    lifetime.samples.push_back(sample({{"port", one.port}, {"kind", one.kind}}, one.ends - one.begins));
  }
  std::vector<MetricFamily> all;
  if (!certificates.empty()) all = {std::move(left), std::move(lifetime)};
  if (const auto token = administrationLeft(state, now))
    all.push_back({"clusterkit_admin_token_seconds_left",
                   "Time until the last token with the permission admin=write expires, while authentication "
                   "is enabled.",
                   kGauge,
                   {sample({}, *token)}});
  return all;
}

}  // namespace clusterkit::http
