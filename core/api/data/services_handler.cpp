// Finds services: GET /v1/services, /v1/services/{name} and /v1/prometheus-targets.
#include <algorithm>
#include <functional>

#include "api/common/api_answers.hpp"
#include "api/common/list_size.hpp"
#include "api/common/map_cursor.hpp"
#include "api/common/request_fields.hpp"
#include "api/common/service_edit.hpp"
#include "api/common/service_message.hpp"
#include "api/common/shared_responses.hpp"
#include "api/common/stalled_node.hpp"
#include "api/common/state_reads.hpp"
#include "api/common/stream_authorization.hpp"
#include "api/common/subjects.hpp"
#include "api/data/prometheus_targets.hpp"
#include "api/data/routes.hpp"
#include "api/data/service_changes_poll.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

ServiceFilter filterOf(const Query& query, std::string service) {
  const auto want = query.flag("passing") ? ServiceQuery::Want::PassingOnly : ServiceQuery::Want::All;
  std::vector<std::string> tags = withoutRepeats(query.all("tag"));
  std::ranges::sort(tags);
  return {std::move(service), std::move(tags), query.text("node").value_or(""), want};
}

void writeServiceSummary(JsonText& json, const ServiceSummary& service) {
  json.beginObject().field("service", service.service).field("instances", service.instances);
  json.field("passing", service.passing).field("warning", service.warning);
  json.field("critical", service.instances - service.passing - service.warning).key("tags").beginArray();
  for (const std::string& tag : service.tags) json.string(tag);
  json.endArray().endObject();
}

// The summaries count only the instances on this node. The full instances follow the summaries.
std::string servicesOfNodeJson(const ClusterState& state, const NodeId& node) {
  JsonText json;
  std::vector<ServiceView> instances;
  json.beginObject().key("services").beginArray();
  for (const ServiceSummary& everywhere : listServices(state)) {
    ServiceSummary here{everywhere.service};
    for (const ServiceView& instance : findInstances(state, {everywhere.service, {}, node})) {
      ++here.instances;
      here.passing += instance.status == CheckStatus::Passing ? 1 : 0;
      here.warning += instance.status == CheckStatus::Warning ? 1 : 0;
      here.tags.insert(instance.service->spec.tags.begin(), instance.service->spec.tags.end());
      instances.push_back(instance);
    }
    if (here.instances > 0) writeServiceSummary(json, here);
  }
  json.endArray().key("instances").beginArray();
  for (const ServiceView& instance : instances) writeService(json, state, instance);
  return json.endArray().endObject().take();
}

// Clients that wait with different cursors and timeouts share one body.
std::string cacheKey(const Request& request) {
  std::string key = request.path + "?";
  for (const auto& [name, value] : parametersIn(request.query))
    if (name != "since" && name != "wait") key += name + "=" + percentEncode(value) + "&";
  return key;
}

// Waits until a service has changed since the client's cursor. A large list is written on the render thread.
class ServicePoll final : public LongPoll {
 public:
  using Respond = std::function<Response(const ClusterState&)>;
  ServicePoll(const Cluster& api, const Call& call, MapCursor since, bool waits, Respond respond)
      : api_(api),
        service_(call.path[0]),
        since_(since),
        waits_(waits),
        permit_(call, *api.reader.state()),
        respond_(std::move(respond)) {}

  void describe(Interest& interest) const override { interest.subjects = {serviceSubject(service_)}; }

  std::optional<Response> look() override {
    const auto state = api_.reader.state();
    permit_.require(*state);
    changed_ = since_.cluster != state->facts->id || changedAt(*state, service_) > since_.index;
    if (!changed_ && waits_) requireNotStalled(api_);
    return changed_ && !isLargeService(*state, service_) ? std::optional(respond_(*state)) : std::nullopt;
  }
  Response giveUp() override { return current(); }
  Continuation offloaded(bool last) override {
    if (!changed_ && !(last && isLargeService(*api_.reader.state(), service_))) return {};
    return [poll = *this](Responder& to) { to.respond(poll.current()); };
  }

 private:
  Response current() const {
    const auto state = api_.reader.state();
    permit_.require(*state);
    if (since_.isAheadOf(*state)) refuseCursorAhead();
    return respond_(*state);
  }

  const Cluster& api_;
  const std::string service_;
  const MapCursor since_;
  const bool waits_;
  const StreamAuthorization permit_;
  const Respond respond_;
  bool changed_ = false;
};

class ServicesHandler {
 public:
  explicit ServicesHandler(const Cluster& cluster) : cluster_(cluster) {}
  void addTo(Router& router);

 private:
  void list(Call& call) const;
  void show(Call& call) const;
  void prometheusTargets(Call& call) const;
  // Uses the cache, because clients that watch the events all send this request at once after a change.
  // `service` is the one that the list shows, or empty for all. `write` may run later, on the render thread.
  void respondShared(Call& call, const std::string& service,
                     std::function<std::string(const ClusterState&)> write) const;

  const Cluster& cluster_;
  mutable SharedResponses responses_;
  mutable ServiceChanges changes_{cluster_, responses_};
};

void ServicesHandler::addTo(Router& router) {
  const RequiredAccess read = RequiredAccess::read(AccessArea::Services);
  router.add({Method::get, "/v1/services", read, 0, [this](Call& call) { list(call); }});
  router.add({Method::get, "/v1/services/{name}", RequiredAccess::readService(), 0,
              [this](Call& call) { show(call); }});
  router.add(
      {Method::get, "/v1/prometheus-targets", read, 0, [this](Call& call) { prometheusTargets(call); }});
}

void ServicesHandler::respondShared(Call& call, const std::string& service,
                                    std::function<std::string(const ClusterState&)> write) const {
  const auto versionOf = [](const ClusterState& state, const std::string& name) {
    return name.empty() ? state.serviceIndex.checkedAt : changedAt(state, name);
  };
  const auto state = cluster_.reader.state();
  std::string key = cacheKey(call.request);
  const SharedResponses::Coding coding = SharedResponses::codingFor(call.request);
  if (std::optional<Response> known = responses_.find(*state, {key, versionOf(*state, service), coding})) {
    known->position = positionOf(*state);
    return call.responder.respond(*std::move(known));
  }
  const bool large = service.empty() ? isLargeCatalog(*state) : isLargeService(*state, service);
  respondWithList(cluster_, call.responder, large,
                  [this, versionOf, service, coding, key = std::move(key),
                   write = std::move(write)](const ClusterState& newest) {
                    Response response = responses_.respond(newest, {key, versionOf(newest, service), coding},
                                                           [&] { return write(newest); });
                    response.position = positionOf(newest);
                    return response;
                  });
}

void ServicesHandler::list(Call& call) const {
  const Query query(call.request.query, {"node"});
  const auto node = query.text("node");
  if (node && node->empty()) refuseRequest("query parameter 'node' must not be empty");
  requireCluster(*cluster_.reader.state());
  respondShared(call, {}, [node](const ClusterState& state) {
    if (node) return servicesOfNodeJson(state, *node);
    JsonText json;
    json.beginObject().key("services").beginArray();
    for (const ServiceSummary& service : listServices(state)) writeServiceSummary(json, service);
    return json.endArray().endObject().take();
  });
}

void ServicesHandler::show(Call& call) const {
  const Query query(call.request.query, {"passing", "node", "since", "wait", "changes"}, {"tag"});
  requireCluster(*cluster_.reader.state());
  const std::string& name = call.path[0];
  ServiceFilter filter = filterOf(query, name);
  const Duration wait = waitIn(query, Duration{});
  const std::optional<MapCursor> since = parseMapCursor(query);
  if (query.flag("changes")) return changes_.serve(call, ServiceWatch(std::move(filter), since), wait);
  const auto write = [name, filter = std::move(filter)](const ClusterState& state) {
    JsonText json;
    json.beginObject().field("service", name).field("changed_at", changedAt(state, name).value);
    json.key("instances").beginArray();
    for (const ServiceView& instance : findInstances(state, filter.query()))
      writeService(json, state, instance);
    json.endArray().field("cursor", MapCursor{state.facts->id, changedAt(state, name)}.text());
    return json.endObject().take();
  };
  if (!since) return respondShared(call, name, write);
  const auto respond = [this, name, write, key = cacheKey(call.request),
                        coding = SharedResponses::codingFor(call.request)](const ClusterState& state) {
    Response response =
        responses_.respond(state, {key, changedAt(state, name), coding}, [&] { return write(state); });
    response.position = positionOf(state);
    return response;
  };
  call.responder.poll(std::chrono::steady_clock::now() + wait,
                      std::make_unique<ServicePoll>(cluster_, call, *since, wait > Duration{}, respond));
}

void ServicesHandler::prometheusTargets(Call& call) const {
  const Query query(call.request.query, {"passing"}, {"service", "tag"});
  requireCluster(*cluster_.reader.state());
  respondShared(
      call, {},
      [named = withoutRepeats(query.all("service")),
       wanted = filterOf(query, {})](const ClusterState& state) {
        std::vector<std::string> services = named;
        if (services.empty())
          for (const ServiceSummary& service : listServices(state)) services.push_back(service.service);
        JsonText json;
        json.beginArray();
        for (const std::string& service : services)
          for (const ServiceView& instance : findInstances(state, {service, wanted.tags, {}, wanted.want}))
            writePrometheusTarget(json, state, instance);
        return json.endArray().take();
      });
}

}  // namespace

void addServicesRoutes(Router& router, const Backends& backends) {
  router.mount<ServicesHandler>(backends.cluster);
}

}  // namespace clusterkit::http
