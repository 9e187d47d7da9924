#include "http/client/node_url.hpp"

#include <stdexcept>

#include "base/text.hpp"
#include "net/url.hpp"

namespace clusterkit::http {
namespace {

[[noreturn]] void refuseUrl(std::string_view text, const std::string& why) {
  throw std::invalid_argument("'" + oneLine(text) + "' is not an address" + why +
                              "; it should look like 127.0.0.1:8080 or https://host/path");
}

std::optional<Scheme> parseScheme(const UrlParts& url) {
  if (equalsIgnoreCase(url.scheme, "https")) return Scheme::Tls;
  if (equalsIgnoreCase(url.scheme, "http")) return Scheme::Plain;
  return std::nullopt;
}

}  // namespace

NodeUrl parseNodeUrl(std::string_view text) {
  const UrlParts url(text);
  // A password may have any character, and a query may have a token. Neither is shown.
  const std::size_t at = text.rfind('@');
  const auto scheme = parseScheme(url);
  auto server = url.server(!scheme ? 0 : *scheme == Scheme::Tls ? 443 : 80);
  if (url.authority.find('@') != std::string_view::npos || (at != std::string_view::npos && !server))
    refuseUrl("..." + std::string(text.substr(at, text.find_first_of("?#", at) - at)), ": it has a user");
  if (const std::size_t end = text.find_first_of("?#"); end != std::string_view::npos)
    refuseUrl(std::string(text.substr(0, end + 1)) + "...",
              text[end] == '?' ? ": it has a query" : ": it has a fragment");
  if (!isVisibleAscii(text)) refuseUrl(text, ": it has a space, or a character that is not printable ASCII");
  if (!scheme && !url.scheme.empty()) refuseUrl(text, ": its scheme is neither http nor https");
  if (!server || url.authority.empty() || server->host.find_first_of("[],") != std::string::npos)
    refuseUrl(text, "");
  std::string_view path = url.target;
  while (path.ends_with('/')) path.remove_suffix(1);
  if (!scheme && !path.empty()) refuseUrl(text, ": a path needs http:// or https:// before the host");
  if (server->host.empty()) server->host = "127.0.0.1";
  return {scheme, *std::move(server), std::string(path)};
}

bool namesTls(std::string_view text) { return parseScheme(UrlParts(text)) == Scheme::Tls; }

bool isPeerAddress(std::string_view text) {
  try {
    return parseNodeUrl(text).path.empty() && UrlParts(text).server(0);
  } catch (const std::invalid_argument&) {
    return false;
  }
}

}  // namespace clusterkit::http
