#include "net/url.hpp"

#include <Poco/URI.h>

#include <algorithm>
#include <charconv>

namespace clusterkit {
namespace {

std::uint16_t portOfScheme(bool secure) { return secure ? 443 : 80; }

// Removes and returns the front of `text`, up to the first of the characters `ends`.
std::string_view takeUntil(std::string_view& text, std::string_view ends) {
  const std::string_view front = text.substr(0, text.find_first_of(ends));
  text.remove_prefix(front.size());
  return front;
}

bool isScheme(std::string_view written, std::string_view lowerCase) {
  return std::equal(written.begin(), written.end(), lowerCase.begin(), lowerCase.end(),
                    [](char a, char b) { return a == b || a == b - 'a' + 'A'; });
}

// Servers write blanks and UTF-8 into a Location, which browsers and curl encode.
std::string withBytesEncoded(std::string_view reference) {
  std::string encoded;
  for (const char c : reference) {
    if (c == ' ' || static_cast<unsigned char>(c) > 0x7f)
      Poco::URI::encode({c}, "", encoded);
    else
      encoded += c;
  }
  return encoded;
}

// RFC 3986, section 5.2.4. The target begins with '/'; its query stays as it is.
std::string withoutDotSegments(std::string_view target) {
  std::string_view path = takeUntil(target, "?");
  std::string plain;
  while (!path.empty()) {
    path.remove_prefix(1);
    const std::string_view segment = takeUntil(path, "/");
    if (segment == ".." && !plain.empty()) plain.erase(plain.rfind('/'));
    if (segment != "." && segment != "..")
      plain.append(1, '/').append(segment);
    else if (path.empty())
      plain += '/';
  }
  return plain.append(target);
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
  const bool secure = isScheme(parts.scheme, "https");
  if ((!secure && !isScheme(parts.scheme, "http")) || parts.authority.empty()) return std::nullopt;
  const auto server = parts.server(portOfScheme(secure));
  // Brackets are allowed only around an IPv6 address.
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

// RFC 3986, section 5.2.2.
std::optional<Url> redirected(const Url& from, std::string_view location) {
  const std::string reference = withBytesEncoded(location.substr(0, location.find('#')));
  if (!isVisibleAscii(reference)) return std::nullopt;
  if (reference.empty()) return from;
  const std::size_t delimiter = reference.find_first_of(":/?");
  const std::string path = from.target.substr(0, from.target.find('?'));
  std::optional<Url> to = from;
  if (delimiter != reference.npos && reference[delimiter] == ':')
    to = parseUrl(reference);
  else if (reference.starts_with("//"))
    to = parseUrl((from.secure ? "https:" : "http:") + reference);
  else if (reference.front() == '/')
    to->target = reference;
  else
    to->target = (reference.front() == '?' ? path : path.substr(0, path.rfind('/') + 1)) + reference;
  if (to) to->target = withoutDotSegments(to->target);
  return to;
}

}  // namespace clusterkit
