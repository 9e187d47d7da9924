#include "api/common/router.hpp"

#include <algorithm>
#include <stdexcept>

#include "base/released_messages.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

std::string_view takeSegment(std::string_view& path) {
  path.remove_prefix(1);  // the '/'
  const std::size_t end = std::min(path.find('/'), path.size());
  const std::string_view segment = path.substr(0, end);
  path.remove_prefix(end);
  return segment;
}

bool isParameter(std::string_view segment) { return segment.starts_with('{'); }
bool isRest(std::string_view segment) { return segment.ends_with("...}"); }

// Whether the path is of this pattern; then its {…} parts, still encoded, are appended to `parts`, unless
// that is null. Fixed segments compare byte by byte: an encoded spelling of a path is another path.
bool matches(std::string_view pattern, std::string_view path, std::vector<std::string_view>* parts) {
  while (!pattern.empty()) {
    const std::string_view wanted = takeSegment(pattern);
    if (path.empty() || path.front() != '/') return false;
    if (isRest(wanted)) {
      if (parts != nullptr) parts->push_back(path.substr(1));
      return path.size() > 1;
    }
    const std::string_view segment = takeSegment(path);
    if (isParameter(wanted) ? segment.empty() : segment != wanted) return false;
    if (isParameter(wanted) && parts != nullptr) parts->push_back(segment);
  }
  return path.empty();
}

std::string unknownPathHint(std::string_view path) {
  if (path == "/") return "; the web UI is at /ui/, and /openapi.yaml describes the API";
  if (path == "/v1/cluster") return "; the cluster map is at /cluster";
  if (path.starts_with("/v1/catalog/") || path.starts_with("/v1/health/") || path.starts_with("/v1/agent/"))
    return "; services are at /v1/services, and Consul's API has its own port, which [consul] listen sets";
  return {};
}

}  // namespace

void Router::add(Route route) {
  const auto existing =
      std::find_if(paths_.begin(), paths_.end(), [&](const Path& p) { return p.pattern == route.pattern; });
  if (existing == paths_.end()) {
    const bool fixed = route.pattern.find('{') == std::string::npos;
    if (fixed) {
      exact_.emplace(route.pattern, paths_.size());
    } else {
      patterns_.push_back(paths_.size());
    }
    Path path{route.pattern, route.pattern.substr(0, route.pattern.find('{')), {}};
    path.routes.push_back(std::move(route));
    paths_.push_back(std::move(path));
    return;
  }
  for (const Route& other : existing->routes) {
    if (other.method == route.method) throw std::logic_error("a second route for " + route.pattern);
  }
  existing->routes.push_back(std::move(route));
}

std::vector<const Route*> Router::routes() const {
  std::vector<const Route*> all;
  for (const Path& path : paths_)
    for (const Route& route : path.routes) all.push_back(&route);
  return all;
}

const Router::Path* Router::findPath(std::string_view path) const {
  if (const auto found = exact_.find(path); found != exact_.end()) return &paths_[found->second];
  for (const std::size_t number : patterns_) {
    const Path& candidate = paths_[number];
    if (path.starts_with(candidate.fixedPart) && matches(candidate.pattern, path, nullptr)) return &candidate;
  }
  return nullptr;
}

Router::Match Router::match(Method method, std::string_view path) const {
  const Path* found = findPath(path);
  if (found == nullptr) return NoPath{};
  const Method wanted = method == Method::head ? Method::get : method;
  std::string allow;
  for (const Route& route : found->routes) {
    if (route.method == wanted) return &route;
    if (!allow.empty()) allow += ", ";
    allow += nameOf(route.method);
    if (route.method == Method::get) allow += ", HEAD";
  }
  return NoMethod{std::move(allow)};
}

std::vector<std::string> Router::parameters(const Route& route, std::string_view path) {
  std::vector<std::string> decoded;
  std::vector<std::string_view> parts;
  if (route.pattern.find('{') == std::string::npos || !matches(route.pattern, path, &parts)) return decoded;
  for (const std::string_view part : parts)
    decoded.push_back(percentDecode(part, PlusSign::Literal, "the path"));
  return decoded;
}

std::variant<const Route*, Response> Router::resolve(const Request& head) const {
  Match found = match(head.method, head.path);
  if (const auto* route = std::get_if<const Route*>(&found)) return *route;
  if (const auto* other = std::get_if<NoMethod>(&found)) {
    const std::string message =
        std::string(nameOf(head.method)) + " is not possible here; allowed: " + other->allow;
    return errorResponse(toldTo(head.method, {ErrorCode::methodNotAllowed, message, Applied::no}))
        .with("Allow", other->allow);
  }
  const std::string message = released_messages::kUnknownPath + unknownPathHint(head.path);
  return errorResponse(toldTo(head.method, {ErrorCode::notFound, message, Applied::no}));
}

}  // namespace clusterkit::http
