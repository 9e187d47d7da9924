#include "services/spec/check_origin.hpp"

#include <optional>

#include "base/text.hpp"
#include "services/spec/check_target.hpp"
#include "services/spec/target_rules.hpp"

namespace clusterkit {
namespace {

std::optional<Address> serverOfCheck(const CheckSpec& check) {
  if (check.kind == CheckKind::Http)
    return parseHttpTarget(check.target).transform([](const HttpTarget& http) { return http.url.server; });
  return parseAddress(std::string_view(check.target).substr(0, check.target.find('/')));
}

}  // namespace

bool opensConnection(const CheckSpec& check) {
  return check.kind != CheckKind::Ttl && check.kind != CheckKind::Script;
}

bool isSameExceptForOrigin(CheckSpec a, const CheckSpec& b) {
  a.origin = b.origin;
  return a == b;
}

bool namesForbiddenLoopback(const CheckSpec& check, const CheckRules& rules) {
  const auto server = isRemote(check) ? serverOfCheck(check) : std::nullopt;
  if (!server) return false;
  const TargetRules targets(rules.targets);
  const auto isForbidden = [&](const std::string& address) {
    return reachesLoopback(address) && !targets.allowRemote(server->host, address);
  };
  return equalsIgnoreCase(server->host, "localhost") ? isForbidden("127.0.0.1") && isForbidden("::1")
                                                     : isForbidden(server->host);
}

}  // namespace clusterkit
