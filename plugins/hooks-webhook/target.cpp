#include "target.hpp"

#include <stdexcept>

#include "base/text.hpp"

namespace clusterkit::webhook {
namespace {

[[noreturn]] void refuse(const std::string& what) {
  throw std::invalid_argument(what + "; allowed: http:// or https://, host, optional port, path and query");
}

}  // namespace

Url parseTarget(const std::string& url) {
  if (!isVisibleAscii(url)) refuse("holds a space, a control or a non-ASCII character; percent-encode it");
  UrlParts parts(url);
  const std::string scheme = lowered(parts.scheme), authority = lowered(parts.authority);
  if (scheme.empty()) refuse("has no scheme");
  if (authority.find('@') != std::string::npos)
    refuse("holds a user or password; put credentials into `headers`");
  if (!parts.fragment.empty()) refuse("has a fragment, which is never sent");
  if (scheme != "http" && scheme != "https") refuse("has the scheme '" + scheme + "'");
  if (authority.empty() || authority.starts_with(':')) refuse("has no host");
  parts.scheme = scheme;
  parts.authority = authority;
  const auto target = urlOf(parts);
  if (!target || target->server.host.empty()) refuse("is not a URL (bad host or port)");
  return *target;
}

}  // namespace clusterkit::webhook
