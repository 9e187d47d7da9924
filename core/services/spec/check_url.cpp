#include "services/spec/check_url.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

constexpr std::string_view kPlain = "http://", kSecure = "https://";

std::uint16_t portOf(bool secure) { return secure ? 443 : 80; }

bool isVisible(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](unsigned char c) { return c > 0x20 && c < 0x7f; });
}

}  // namespace

std::string CheckUrl::host() const {
  return server.port == portOf(secure) ? hostOf(server) : toString(server);
}

std::optional<CheckUrl> parseCheckUrl(std::string_view text) {
  CheckUrl url;
  url.secure = text.starts_with(kSecure);
  if (!isVisible(text) || (!url.secure && !text.starts_with(kPlain))) return std::nullopt;
  text.remove_prefix(url.secure ? kSecure.size() : kPlain.size());
  text = text.substr(0, text.find('#'));
  const std::size_t end = std::min(text.find_first_of("/?"), text.size());
  std::string authority(text.substr(0, end));
  if (authority.empty()) return std::nullopt;
  // An IPv6 address has colons of its own.
  const std::size_t afterHost = authority.front() == '[' ? authority.find(']') : 0;
  if (afterHost == std::string::npos) return std::nullopt;
  if (authority.find(':', afterHost) == std::string::npos)
    authority += ":" + std::to_string(portOf(url.secure));
  const auto server = parseAddress(authority);
  if (!server || server->port == 0) return std::nullopt;
  url.server = *server;
  url.target = text.substr(end);
  if (!url.target.starts_with('/')) url.target.insert(0, "/");
  return url;
}

std::optional<CheckUrl> redirected(const CheckUrl& from, std::string_view location) {
  if (location.starts_with("//"))
    return parseCheckUrl((from.secure ? "https:" : "http:") + std::string(location));
  if (location.find("://") != std::string_view::npos) return parseCheckUrl(location);
  location = location.substr(0, location.find('#'));
  if (location.empty() || !isVisible(location)) return std::nullopt;
  CheckUrl to = from;
  const std::string path = from.target.substr(0, from.target.find('?'));
  if (location.front() == '/')
    to.target = location;
  else if (location.front() == '?')
    to.target = path + std::string(location);
  else
    to.target = path.substr(0, path.rfind('/') + 1) + std::string(location);
  return to;
}

}  // namespace clusterkit
