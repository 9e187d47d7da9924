#include "services/spec/check_target.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "base/url_credentials.hpp"

namespace clusterkit {
namespace {

// Returns nothing if a '%' is not followed by two hexadecimal digits. The result need not be UTF-8.
std::optional<std::string> decodedUserInfo(std::string_view text) {
  std::string bytes;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      bytes += text[i];
      continue;
    }
    const auto byte = i + 2 < text.size() ? parseHex64(lowered(text.substr(i + 1, 2))) : std::nullopt;
    if (!byte) return std::nullopt;
    bytes += static_cast<char>(*byte);
    i += 2;
  }
  return bytes;
}

}  // namespace

std::optional<HttpTarget> parseHttpTarget(std::string_view text) {
  const UrlParts parts(text);
  const std::size_t at = parts.authority.rfind('@');
  const std::string_view server = at == text.npos ? parts.authority : parts.authority.substr(at + 1);
  const auto url = parseUrl(std::string(parts.scheme).append("://").append(server).append(parts.target));
  if (!url || !isVisibleAscii(text)) return std::nullopt;
  if (at == text.npos) return HttpTarget{*url};
  const std::string_view login = parts.authority.substr(0, at);
  const std::size_t colon = std::min(login.find(':'), login.size());
  const auto user = decodedUserInfo(login.substr(0, colon));
  const auto password = decodedUserInfo(login.substr(std::min(colon + 1, login.size())));
  // RFC 7617, section 2: the first colon ends the user.
  if (!user || !password || user->find(':') != user->npos) return std::nullopt;
  return HttpTarget{*url, HttpTarget::Login{*user, *password}};
}

std::optional<GrpcTarget> parseGrpcTarget(std::string_view text) {
  const std::size_t slash = text.find('/');
  const auto server = parseAddress(text.substr(0, slash));
  if (!server || server->port == 0 || server->isWildcard()) return std::nullopt;
  return GrpcTarget{*server, std::string(slash == text.npos ? "" : text.substr(slash + 1))};
}

bool hasLogin(const CheckSpec& check) {
  return check.kind == CheckKind::Http &&
         UrlParts(check.target).authority.find('@') != std::string_view::npos;
}

std::string shownUrl(std::string_view url) {
  const std::string shown = withCredentialsHidden(url);
  const std::size_t query = shown.find('?');
  return query == shown.npos ? shown : shown.substr(0, query + 1) + "***";
}

std::string shownTarget(const CheckSpec& check) {
  if (check.kind != CheckKind::Script) return shownUrl(check.target);
  // A client may have sent a whole command in place of the program's path.
  const std::size_t option = check.target.find(" -");
  return option == std::string::npos ? check.target : check.target.substr(0, option) + " ***";
}

bool hasHiddenParts(const CheckSpec& check) {
  if (check.kind == CheckKind::Script) return false;
  const std::string_view target = check.target,
                         query = target.substr(std::min(target.find('?'), target.size()));
  return query == "?***" || (hasLogin(check) && UrlParts(target).authority.starts_with("***@"));
}

}  // namespace clusterkit
