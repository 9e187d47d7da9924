#include "etcd/settings.hpp"

#include <algorithm>
#include <clusterkit/plugin.hpp>
#include <optional>

#include "net/url.hpp"

namespace clusterkit::etcd::v3 {
namespace {

constexpr std::uint16_t kClientPort = 2379;
constexpr std::size_t kMaxEndpoints = 16;

[[noreturn]] void refuseOption(const std::string& text) { throw Error(CK_INVALID, text); }

Address addressOf(const std::string& item, const UrlParts& parts) {
  if (item.find('@') != std::string::npos)  // not quoted: it may hold a password
    refuseOption("endpoints: an endpoint has an '@'; allowed: user and password as options of their own");
  const std::optional<Address> server = parts.server(kClientPort);
  const bool knownScheme = parts.scheme.empty() || parts.scheme == "http" || parts.scheme == "https";
  const bool noPath = (parts.target.empty() || parts.target == "/") && parts.fragment.empty();
  if (!knownScheme || !noPath || !server || server->host.empty() || !parseAddress(toString(*server)) ||
      server->isWildcard())
    refuseOption("endpoints: '" + item +
                 "'; allowed: a client address of etcd, as HOST[:PORT], http://HOST[:PORT] or "
                 "https://HOST[:PORT]");
  return *server;
}

void requireBoth(const char* first, bool hasFirst, const char* second, bool hasSecond) {
  if (hasFirst != hasSecond)
    refuseOption(std::string(hasFirst ? second : first) + ": not set, but " + (hasFirst ? first : second) +
                 " is; allowed: both or none");
}

}  // namespace

Settings withEndpoints(Settings settings, const std::vector<std::string>& items) {
  requireBoth("user", !settings.user.empty(), "password", !settings.password.empty());
  requireBoth("tls_certificate", !settings.files.certificate.empty(), "tls_key", !settings.files.key.empty());
  if (items.size() > kMaxEndpoints)
    refuseOption("endpoints: " + std::to_string(items.size()) + " of them; allowed: at most " +
                 std::to_string(kMaxEndpoints));
  if (!settings.serverName.empty() && !parseAddress(toString(Address{settings.serverName, kClientPort})))
    refuseOption("tls_server_name: '" + settings.serverName + "'; allowed: a host name without a port");
  settings.secure =
      settings.files != tls::Files{} || !settings.serverName.empty() ||
      std::ranges::any_of(items, [](const std::string& item) { return UrlParts(item).scheme == "https"; });
  for (const std::string& item : items) {
    const UrlParts parts(item);
    const Address address = addressOf(item, parts);
    if (settings.secure && parts.scheme == "http")
      refuseOption("endpoints: '" + item +
                   "' has no TLS, but another endpoint or an option tls_* asks for it; allowed: TLS to all "
                   "endpoints or to none");
    if (std::ranges::count(settings.endpoints, address) > 0)
      refuseOption("endpoints: '" + item + "' is given twice; allowed: each endpoint once");
    settings.endpoints.push_back(address);
  }
  return settings;
}

void requireEndpoints(const Settings& settings) {
  if (settings.endpoints.empty())
    refuseOption(
        "[consensus] endpoints: not set; allowed: the client addresses of etcd, such as "
        "etcd-1:2379, etcd-2:2379, etcd-3:2379");
}

}  // namespace clusterkit::etcd::v3
