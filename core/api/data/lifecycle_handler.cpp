// What a deploy tells the cluster about a service: PUT and DELETE /v1/services/{name}/{id}/maintenance, and
// POST /v1/services/{name}/{id}/starting.
#include "api/common/service_edit.hpp"
#include "api/data/instance_node.hpp"
#include "api/data/routes.hpp"
#include "base/text.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

// Writes the fields that all responses have, and leaves the object open.
void describeChange(JsonText& json, const Cluster& api, const NamedInstance& instance,
                    const Outcome& outcome) {
  if (!outcome.applied()) throw RequestError(errorOf(outcome));
  json.beginObject().field("service", instance.service).field("id", instance.id).field("node", instance.node);
  json.flag("followed", followed(*api.reader.state()) == instance.service);
  json.field("index", outcome.index.value);
}

std::function<Response(const Outcome&)> respondAbout(const Cluster& api, const NamedInstance& instance) {
  return [&api, instance](const Outcome& outcome) {
    JsonText json;
    describeChange(json, api, instance, outcome);
    return jsonResponse(json.endObject().take());
  };
}

std::function<Response(const Outcome&)> respondAboutStart(const Cluster& api, const AnnounceStart& start) {
  return [&api, start](const Outcome& outcome) {
    JsonText json;
    describeChange(json, api, {start.node, start.service, start.id}, outcome);
    const bool hasMarker = start.nextMarker != 0;
    const auto verdict = static_cast<StartVerdict>(outcome.version);
    const bool isComplete =
        hasMarker ? verdict == StartVerdict::Complete : start.data == StoredData::Complete;
    json.flag("complete", isComplete);
    if (hasMarker && !isComplete) json.field("reason", toString(verdict));
    return jsonResponse(json.endObject().take());
  };
}

// Returns 0 if the parameter is absent.
std::uint64_t markerIn(const Query& query, const std::string& name) {
  const auto text = query.text(name);
  if (!text) return 0;
  const std::uint64_t token = parseHex64(*text).value_or(0);
  if (token == 0)
    refuseRequest(name + " must have 1 to 16 hexadecimal digits that are not all 0, but is " +
                  inQuotes(*text));
  return token;
}

void changeMaintenance(const Cluster& api, Call& call, const Query& query, bool enable) {
  requireCluster(*api.reader.state());
  const NamedInstance instance = namedInstance(api, *api.reader.state(), call, query.text("node"));
  const auto change = [instance, enable,
                       reason = query.text("reason").value_or("")](const ClusterState& state) {
    ServiceRecord service = requireInstance(state, instance.node, instance.service, instance.id);
    setMaintenance(service, enable, reason);
    return service;
  };
  editService(api, call.responder, withoutKey(call), {change, respondAbout(api, instance)});
}

void announceStart(const Cluster& api, Call& call) {
  const Query query(call.request.query, {"node", "complete", "marker", "next_marker"});
  requireCluster(*api.reader.state());
  const NamedInstance instance =
      namedInstance(api, *api.reader.state(), call, query.text("node").value_or(api.local.node().id));
  const StoredData data = query.flag("complete") ? StoredData::Complete : StoredData::Incomplete;
  const AnnounceStart start{instance.node, instance.service,          instance.id,
                            data,          markerIn(query, "marker"), markerIn(query, "next_marker")};
  if (start.marker != 0 && (start.nextMarker == 0 || start.nextMarker == start.marker))
    refuseRequest("marker needs a next_marker that differs from it, because every start leaves a new one");
  proposeFor(api, call, start, respondAboutStart(api, start));
}

}  // namespace

void addLifecycleRoutes(Router& router, const Backends& backends) {
  const Cluster& api = backends.cluster;
  const std::string instance = "/v1/services/{name}/{id}";
  const RequiredAccess write = RequiredAccess::writeService();
  router.add({Method::put, instance + "/maintenance", write, 0, [&api](Call& call) {
                changeMaintenance(api, call, Query(call.request.query, {"node", "reason"}), true);
              }});
  router.add({Method::del, instance + "/maintenance", write, 0, [&api](Call& call) {
                changeMaintenance(api, call, Query(call.request.query, {"node"}), false);
              }});
  router.add(
      {Method::post, instance + "/starting", write, 0, [&api](Call& call) { announceStart(api, call); }});
}

}  // namespace clusterkit::http
