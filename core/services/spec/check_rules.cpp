#include "services/spec/check_rules.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "services/spec/check_target.hpp"

namespace clusterkit {
namespace {

std::string faultOfTarget(const CheckSpec& check) {
  const std::string target = "'" + shownTarget(check) + "'";
  if (check.kind == CheckKind::Http && !parseHttpTarget(check.target))
    return target + " is no URL; allowed is http[s]://[user:password@]host:port/path";
  const auto authorizes = [](const auto& header) { return equalsIgnoreCase(header.first, "Authorization"); };
  if (hasLogin(check) && std::any_of(check.headers.begin(), check.headers.end(), authorizes))
    return "a user in the URL and a header Authorization exclude each other";
  if (check.kind == CheckKind::Grpc && !parseGrpcTarget(check.target))
    return target + " is no address; allowed is host:port or host:port/service";
  const bool mayUseTls = check.kind == CheckKind::Http || check.tls;
  if (!mayUseTls && (check.anyCertificate || !check.serverName.empty()))
    return "server_name and any_certificate need tls";
  if (!check.serverName.empty() && !parseAddress(check.serverName + ":1"))
    return "server name '" + check.serverName + "' is no host name";
  const auto server = parseAddress(check.target);
  if (check.kind == CheckKind::Tcp && (!server || server->port == 0 || server->isWildcard()))
    return target + " is no address; allowed is host:port";
  if (check.kind == CheckKind::Script && !check.target.starts_with('/'))
    return target + " is not an absolute path, and PATH is not searched";
  return {};
}

}  // namespace

std::string refusalOf(const CheckSpec& check, bool configured, const CheckRules& rules) {
  const bool allowed = rules.scripts && (configured || rules.registeredScripts);
  if (check.kind != CheckKind::Script || allowed) return faultOfTarget(check);
  if (configured) return "scripts are not allowed on this node: [checks] scripts = true allows them";
  return "scripts that are registered at run time are not allowed on this node: "
         "[checks] registered_scripts = true with scripts = true allows them";
}

}  // namespace clusterkit
