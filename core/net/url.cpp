#include "net/url.hpp"

#include <algorithm>
#include <charconv>

namespace clusterkit {
namespace {

std::uint16_t portOfScheme(bool secure) { return secure ? 443 : 80; }

// Takes the front of `text` away, up to one of `ends`.
std::string_view takeUntil(std::string_view& text, std::string_view ends) {
  const std::string_view front = text.substr(0, text.find_first_of(ends));
  text.remove_prefix(front.size());
  return front;
}

}  // namespace

UrlParts::UrlParts(std::string_view text) {
  if (const std::size_t end = text.find("://"); end != text.npos && end == text.find_first_of(":/?#")) {
    scheme = text.substr(0, end);
    text.remove_prefix(end + 3);
  }
  authority = takeUntil(text, "/?#");
  target = takeUntil(text, "#");
  fragment = text;
}

std::optional<Address> UrlParts::server(std::uint16_t defaultPort) const {
  // An IPv6 address has colons of its own.
  const std::size_t colon = authority.ends_with(']') ? authority.npos : authority.rfind(':');
  std::string_view host = authority.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  const std::string_view digits = colon == authority.npos ? "" : authority.substr(colon + 1);
  std::uint16_t port = digits.empty() ? defaultPort : 0;
  const char* end = digits.data() + digits.size();
  if (std::from_chars(digits.data(), end, port).ptr != end || port == 0) return std::nullopt;
  return Address{std::string(host), port};
}

std::string Url::authority() const {
  return server.port == portOfScheme(secure) ? hostOf(server) : toString(server);
}

bool isVisibleAscii(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](unsigned char c) { return c > 0x20 && c < 0x7f; });
}

std::optional<Url> urlOf(const UrlParts& parts) {
  const bool secure = parts.scheme == "https";
  if ((!secure && parts.scheme != "http") || parts.authority.empty()) return std::nullopt;
  const auto server = parts.server(portOfScheme(secure));
  // Brackets stand around an IPv6 address, and nowhere else.
  if (!server || server->host.find_first_of("[]") != std::string::npos ||
      !parts.authority.starts_with(hostOf(*server)))
    return std::nullopt;
  return Url{secure, *server, (parts.target.starts_with('/') ? "" : "/") + std::string(parts.target)};
}

std::optional<Url> parseUrl(std::string_view text) {
  const auto url = urlOf(UrlParts(text));
  if (!url || !isVisibleAscii(text)) return std::nullopt;
  const auto server = parseAddress(toString(url->server));
  return server ? std::optional(Url{url->secure, *server, url->target}) : std::nullopt;
}

std::optional<Url> redirected(const Url& from, std::string_view location) {
  if (location.starts_with("//")) return parseUrl((from.secure ? "https:" : "http:") + std::string(location));
  if (location.find("://") != std::string_view::npos) return parseUrl(location);
  location = location.substr(0, location.find('#'));
  if (location.empty() || !isVisibleAscii(location)) return std::nullopt;
  Url to = from;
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
