#include "consul/status_handler.hpp"

#include "base/json_text.hpp"
#include "consul/reads.hpp"

namespace clusterkit::consul {
namespace {

const std::string& addressOf(const ClusterState& state, MemberId member) {
  static const std::string unknown;
  const NodeRecord* node = state.findNode(member);
  return node == nullptr ? unknown : node->spec.httpAddress;
}

http::Response serversIn(const facade::Cluster& api, const ClusterState& state) {
  JsonText json;
  json.beginArray();
  for (const MemberId server : api.reader.membership()->mayLead()) json.string(addressOf(state, server));
  return http::jsonResponse(json.endArray().take());
}

}  // namespace

std::string leaderAddress(const facade::Cluster& api, const ClusterState& state) {
  return addressOf(state, api.reader.membership()->leader);
}

// Clients also query a node that has lost the others, so these routes use the node's own view.
void StatusHandler::addTo(http::Router& router) {
  const auto add = [&router](const char* path, auto respond) {
    router.add({http::Method::get, path, http::RequiredAccess::token(), 0,
                [respond](http::Call& call) { call.responder.respond(respond()); }});
  };
  add("/v1/status/leader", [this] {
    return http::jsonResponse(JsonText().string(leaderAddress(api_, *api_.reader.state())).take());
  });
  add("/v1/status/peers", [this] { return serversIn(api_, *api_.reader.state()); });
}

}  // namespace clusterkit::consul
