// GET /v1/load: this node's writes, latency and lag during the last minutes.
#include "api/admin/routes.hpp"
#include "base/json_text.hpp"
#include "cluster/codec/event_json.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

void writeCalls(JsonText& json, std::string_view name, const LoadSample::Calls& calls) {
  json.key(name).beginObject().field("count", calls.count).key("time_us");
  json.integer(std::chrono::duration_cast<std::chrono::microseconds>(calls.time).count()).endObject();
}

std::string recentLoadJson(const std::vector<LoadSample>& samples) {
  JsonText json;
  json.beginObject().key("samples").beginArray();
  for (const LoadSample& sample : samples) {
    json.beginObject().field("at", rfc3339(sample.at)).key("length_ms");
    json.integer(std::chrono::duration_cast<std::chrono::milliseconds>(sample.length).count());
    json.field("entries", sample.entries);
    writeCalls(json, "writes", sample.writes);
    writeCalls(json, "reads", sample.reads);
    writeCalls(json, "commits", sample.commits);
    json.field("apply_lag", sample.applyLag).field("sink_lag", sample.sinkLag).endObject();
  }
  return json.endArray().endObject().take();
}

}  // namespace

void addLoadRoutes(Router& router, const Backends& backends) {
  router.add({Method::get, "/v1/load", RequiredAccess::read(AccessArea::Nodes), 0,
              [&node = backends.cluster.local](Call& call) {
                const Query none(call.request.query, {});
                call.responder.respond(jsonResponse(recentLoadJson(node.recentLoad())));
              }});
}

}  // namespace clusterkit::http
