#include "http/server/origin_check.hpp"

#include "base/text.hpp"

namespace clusterkit::http {
namespace {

// Browsers send Sec-Fetch-Site only to https:// and to localhost. A page of another origin cannot send this header
// instead: its browser asks first (CORS), and no response allows it.
constexpr std::string_view kSameOriginHeader = "X-ClusterKit-Same-Origin";

// "http://name:8080" without the scheme; empty for "null".
std::string_view hostOfOrigin(std::string_view origin) {
  const std::size_t scheme = origin.find("://");
  return scheme == std::string_view::npos ? std::string_view() : origin.substr(scheme + 3);
}

}  // namespace

std::optional<Error> checkOrigin(const Request& head, const HostNames& hosts) {
  const bool reads =
      head.method == Method::get || head.method == Method::head || head.method == Method::options;
  if (reads) return std::nullopt;
  const Error foreign{ErrorCode::forbidden, "changes from pages of another origin are refused", Applied::no};
  const std::string* site = head.headers.find("Sec-Fetch-Site");
  if (site != nullptr && *site == "same-origin") return std::nullopt;
  if (site != nullptr && *site != "none") return foreign;
  const std::string* origin = head.headers.find("Origin");
  if (origin == nullptr) return std::nullopt;
  const std::string_view from = hostOfOrigin(*origin);
  const std::string* host = head.headers.find("Host");
  if (host != nullptr && equalsIgnoreCase(from, *host) &&
      (head.authority.empty() || equalsIgnoreCase(from, head.authority)))
    return std::nullopt;
  if (head.headers.find(kSameOriginHeader) == nullptr) return foreign;
  // A proxy has changed Host, so only Origin shows a name that was rebound.
  if (!from.empty() && hosts.accepts(from)) return std::nullopt;
  return Error{ErrorCode::forbidden, "the host name of this page is not in http.allowed_hosts", Applied::no};
}

}  // namespace clusterkit::http
