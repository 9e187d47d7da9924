#include "services/spec/check_rules.hpp"

#include "net/url.hpp"

namespace clusterkit {
namespace {

std::string faultOfTarget(const CheckSpec& check) {
  const std::string target = "'" + check.target + "'";
  if (check.kind == CheckKind::Http && !parseUrl(check.target))
    return target + " is no URL; allowed is http[s]://host:port/path";
  if (!check.serverName.empty() && !parseAddress(check.serverName + ":1"))
    return "server name '" + check.serverName + "' is no host name";
  const auto server = parseAddress(check.target);
  if (check.kind == CheckKind::Tcp && (!server || server->port == 0 || server->isWildcard()))
    return target + " is no address; allowed is host:port";
  if (check.kind == CheckKind::Script && !check.target.starts_with('/'))
    return target + " is no program; allowed is an absolute path";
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
