#include "http/server/host_names.hpp"

#include <algorithm>
#include <array>
#include <cctype>

#include "base/text.hpp"

namespace clusterkit::http {
namespace {

// These top-level domains are reserved for private use, or belong to Kubernetes.
constexpr std::array<std::string_view, 4> kPrivateDomains = {"localhost", "local", "internal", "svc"};

std::string_view withoutFinalDot(std::string_view name) {
  return name.substr(0, name.size() - (name.ends_with('.') ? 1 : 0));
}

// Removes the port. An IPv6 address keeps its first bracket.
std::string_view nameIn(std::string_view host) {
  return withoutFinalDot(host.substr(0, host.starts_with('[') ? host.find(']') : host.rfind(':')));
}

bool isIn(std::string_view name, std::string_view domain) {
  return name.size() > domain.size() && name[name.size() - domain.size() - 1] == '.' &&
         equalsIgnoreCase(name.substr(name.size() - domain.size()), domain);
}

// A public top-level domain has only letters, or is in Punycode. That excludes IPv4 addresses, too.
bool mayBePublic(std::string_view name) {
  const std::size_t dot = name.rfind('.');
  if (dot == std::string_view::npos || name.starts_with('[')) return false;
  const std::string_view top = name.substr(dot + 1);
  const auto isTop = [top](std::string_view domain) { return equalsIgnoreCase(top, domain); };
  if (std::ranges::any_of(kPrivateDomains, isTop)) return false;
  return equalsIgnoreCase(top.substr(0, 4), "xn--") ||
         std::ranges::all_of(top, [](unsigned char c) { return std::isalpha(c) != 0; });
}

}  // namespace

bool HostNames::accepts(std::string_view host) const {
  const std::string_view name = nameIn(host);
  const auto same = [name](const std::string& own) { return equalsIgnoreCase(withoutFinalDot(own), name); };
  return !mayBePublic(name) || std::ranges::any_of(names, same) ||
         (!domain.empty() && isIn(name, withoutFinalDot(domain)));
}

std::string_view HostNames::unknownIn(const Request& head) const {
  // A target in absolute form takes the place of Host, but must not admit a request that Host excludes.
  if (const std::string* host = head.headers.find("Host"); host != nullptr && !accepts(*host))
    return nameIn(*host);
  return accepts(head.authority) ? std::string_view() : nameIn(head.authority);
}

std::string serviceOfPod(std::string_view name) {
  const std::vector<std::string> labels = splitTrimmed(name, '.');
  if (labels.size() < 4 || labels[3] != "svc") return {};
  return labels[0].substr(0, labels[0].rfind('-')) + "." + labels[2];
}

}  // namespace clusterkit::http
