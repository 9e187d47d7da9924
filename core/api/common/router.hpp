// From method and path to the code that answers. Built once; read by the HTTP loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "api/common/required_access.hpp"
#include "http/common/message.hpp"
#include "http/server/responder.hpp"

namespace clusterkit::http {

// One request on its way to its handler. References live as long as the handler's call.
struct Call {
  const Request& request;
  const std::vector<std::string>& path;  // the {…} parts of the pattern, decoded, in their order
  Responder& responder;
  std::string_view by = {};             // who asks: "token deploy", "certificate alice"; empty: nobody knows
  std::optional<AccessRule> rule = {};  // that the request needs; none: it needs none
  bool stateIsCurrent =
      false;  // this node has applied every write from before the request (endpoint_call.hpp)
};

using Endpoint = std::function<void(Call&)>;

struct Route {
  Method method = Method::get;
  std::string pattern;
  RequiredAccess need;
  std::size_t bodyLimit = 0;
  Endpoint endpoint;
  bool urgent = false;  // see BodyLimit
};

// No DELETE route reads a body, but some HTTP libraries send one. A body up to this size is ignored.
inline constexpr std::size_t kMaxIgnoredBody = 1024 * 1024;

class Router {
 public:
  // `pattern`: "/v1/nodes/{id}/drain"; {id} is one segment, {key...} at the end is all the rest; neither is
  // empty. A GET route answers HEAD too. Throws std::logic_error for a route that exists.
  void add(Route route);
  // Likewise for a probe or a lease renewal, which must be served under overload.
  void addUrgent(Route route) {
    route.urgent = true;
    add(std::move(route));
  }
  // Makes a handler that lives as long as this router, and lets it add its routes.
  template <class Handler, class... Arguments>
  void mount(Arguments&&... arguments) {
    auto handler = std::make_shared<Handler>(std::forward<Arguments>(arguments)...);
    handler->addTo(*this);
    handlers_.push_back(std::move(handler));
  }
  std::vector<const Route*> routes() const;  // good until the next add()

  // No such path, or not with this method; `allow` is the value for the Allow header.
  struct NoPath {};
  struct NoMethod {
    std::string allow;
  };
  using Match = std::variant<const Route*, NoPath, NoMethod>;
  Match match(Method method, std::string_view path) const;

  // The {…} parts of a path that matched. Throws RequestError for bad percent-encoding or bytes that are not
  // UTF-8.
  static std::vector<std::string> parameters(const Route& route, std::string_view path);

  // As match, with the answer for the two cases of failure.
  std::variant<const Route*, Response> resolve(const Request& head) const;

 private:
  // All routes of one pattern, which differ in the method.
  struct Path {
    std::string pattern;
    std::string fixedPart;  // of the pattern, before the first {…}
    std::vector<Route> routes;
  };
  const Path* findPath(std::string_view path) const;

  std::vector<std::shared_ptr<void>> handlers_;
  std::map<std::string, std::size_t, std::less<>> exact_;  // patterns without {…}: number in paths_
  std::vector<Path> paths_;
  std::vector<std::size_t> patterns_;  // numbers in paths_ of those with {…}
};

}  // namespace clusterkit::http
