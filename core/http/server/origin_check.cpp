#include "http/server/origin_check.hpp"

#include <Poco/Net/IPAddress.h>

#include <algorithm>

#include "base/text.hpp"

namespace clusterkit::http {
namespace {

// Browsers send Sec-Fetch-Site only to https:// and to localhost. A page of another origin cannot send this header
// instead: its browser asks first (CORS), and no response allows it.
constexpr std::string_view kSameOriginHeader = "X-ClusterKit-Same-Origin";

// "name:8080" or "[::1]:8080" without port and brackets.
std::string_view hostName(std::string_view host) {
  if (host.starts_with('[')) return host.substr(1, std::min(host.find(']'), host.size()) - 1);
  return host.substr(0, host.rfind(':'));
}

bool isLocalName(std::string_view name) {
  constexpr std::string_view kLocal = "localhost";
  if (name.size() < kLocal.size()) return false;
  const std::string_view tail = name.substr(name.size() - kLocal.size());
  return equalsIgnoreCase(tail, kLocal) &&
         (tail.size() == name.size() || name[name.size() - kLocal.size() - 1] == '.');
}

bool isAddress(std::string_view name) {
  Poco::Net::IPAddress address;
  return Poco::Net::IPAddress::tryParse(std::string(name), address);
}

bool isKnown(std::string_view host, const std::vector<std::string>& allowedHosts) {
  const std::string_view name = hostName(host);
  const auto same = [&](const std::string& allowed) { return equalsIgnoreCase(allowed, name); };
  return isLocalName(name) || isAddress(name) || std::any_of(allowedHosts.begin(), allowedHosts.end(), same);
}

// "http://name:8080" without the scheme; empty for "null".
std::string_view hostOfOrigin(std::string_view origin) {
  const std::size_t scheme = origin.find("://");
  return scheme == std::string_view::npos ? std::string_view() : origin.substr(scheme + 3);
}

}  // namespace

std::optional<Error> checkOrigin(const Request& head, const std::vector<std::string>& allowedHosts) {
  // A target in absolute form takes the place of Host, but opens no door that Host keeps shut.
  const std::string* host = head.headers.find("Host");
  const auto everyHost = [&](const auto& fits) {
    return (host == nullptr || fits(*host)) && (head.authority.empty() || fits(head.authority));
  };
  const auto known = [&](std::string_view name) { return isKnown(name, allowedHosts); };
  if (!allowedHosts.empty() && !everyHost(known))
    return Error{ErrorCode::forbidden, "this host name is not in http.allowed_hosts", Applied::no};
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
  const auto same = [&](std::string_view name) { return equalsIgnoreCase(from, name); };
  if (host != nullptr && everyHost(same)) return std::nullopt;
  if (head.headers.find(kSameOriginHeader) == nullptr) return foreign;
  // A proxy has changed Host, so only Origin shows a name that was rebound. No list lets no name pass here.
  if (known(from)) return std::nullopt;
  return Error{ErrorCode::forbidden, "the host name of this page is not in http.allowed_hosts", Applied::no};
}

}  // namespace clusterkit::http
