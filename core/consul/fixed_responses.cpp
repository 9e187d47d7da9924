#include "consul/fixed_responses.hpp"

#include "base/json_text.hpp"
#include "consul/reads.hpp"

namespace clusterkit::consul {
namespace {

http::Response noAcl() {
  http::Response response;
  response.status = 401;
  response.contentType = http::kPlainText;
  response.body = http::Body("ACL support disabled");
  return response;
}

http::Response raftServers(const facade::Cluster& api) {
  const auto state = api.reader.state();
  const auto membership = api.reader.membership();
  JsonText json;
  json.beginObject().key("Servers").beginArray();
  for (const Member& member : membership->members) {
    const NodeRecord* node = state->findNode(member.peer.member);
    if (node == nullptr) continue;
    json.beginObject().field("ID", hex64(member.peer.member.value)).field("Node", node->spec.id);
    json.field("Address", node->spec.httpAddress).flag("Leader", member.peer.member == membership->leader);
    // Without this field, Consul's CLI takes the server for a very old one.
    json.field("ProtocolVersion", "3");
    json.flag("Voter", membership->quorumOutside || member.kind == MemberKind::Voter).endObject();
  }
  return http::jsonResponse(json.endArray().field("Index", std::uint64_t{1}).endObject().take());
}

// The list of coordinates is empty, as in a Consul cluster that has just started.
std::string coordinates(const std::string& datacenter) {
  JsonText json;
  json.beginArray().beginObject().field("Datacenter", datacenter).field("AreaID", "wan");
  return json.key("Coordinates").beginArray().endArray().endObject().endArray().take();
}

http::Response redirectToWebUi(const std::string& address, bool tls) {
  const std::string url = (tls ? "https://" : "http://") + address + "/ui/";
  http::Response response;
  response.status = 302;
  response.contentType = http::kPlainText;
  response.body = http::Body("The web UI is at " + url + "\n");
  response.with("Location", url);
  return response;
}

}  // namespace

void addFixedResponses(http::Router& router, const facade::Cluster& api, const Options& options) {
  using http::Method;
  for (const char* path : {"/ui", "/ui/", "/ui/{view...}"})
    router.add({Method::get, path, http::RequiredAccess::nothing(), 0,
                [&api, usesTls = options.webUiUsesTls](http::Call& call) {
                  call.responder.respond(redirectToWebUi(api.local.node().httpAddress, usesTls && usesTls()));
                }});
  const http::RequiredAccess reads = http::RequiredAccess::read(AccessArea::Nodes);
  // Some clients request this path to see whether the agent is up.
  router.add({Method::get, "/", http::RequiredAccess::nothing(), 0, [](http::Call& call) {
                http::Response response;
                response.contentType = http::kPlainText;
                response.body = http::Body("ClusterKit speaks Consul's HTTP API here");
                call.responder.respond(std::move(response));
              }});
  for (const Method method : {Method::get, Method::put, Method::post, Method::del})
    router.add({method, "/v1/acl/{what...}", http::RequiredAccess::nothing(), 64 * 1024,
                [](http::Call& call) { call.responder.respond(noAcl()); }});
  const auto addFixed = [&](const char* path, const std::string& body) {
    router.add({Method::get, path, reads, 0, [&api, body](http::Call& call) {
                  respondToRead(
                      api, call, Parameters(call.request.query),
                      {interestIn({http::Topic::Constant}), [](const ClusterState&) { return LogIndex(1); },
                       [body](const ClusterState&) { return http::jsonResponse(body); }});
                }});
  };
  addFixed("/v1/coordinate/nodes", "[]");
  addFixed("/v1/coordinate/datacenters", coordinates(options.datacenter));
  router.add({Method::get, "/v1/operator/raft/configuration", reads, 0,
              [&api](http::Call& call) { call.responder.respond(raftServers(api)); }});
}

}  // namespace clusterkit::consul
