// GET /metrics: Prometheus text, or the original library's JSON when that is what the client accepts.
#include <prometheus/text_serializer.h>
#include <algorithm>
#include <limits>
#include <sstream>

#include "api/admin/cluster_metrics.hpp"
#include "api/admin/expiries.hpp"
#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/client_limits.hpp"
#include "cluster/codec/event_json.hpp"
#include "http/common/query.hpp"
#include "http/server/accept.hpp"
#include "http/server/http_stats.hpp"

namespace clusterkit::http {
namespace {

using Type = MetricFamily::Type;

MetricFamily family(std::string name, std::string help, Type type, double value) {
  return {std::move(name), std::move(help), type, {{{}, value, 0, {}}}};
}

double number(const std::atomic<std::uint64_t>& counter) {
  return static_cast<double>(counter.load(std::memory_order_relaxed));
}

std::vector<MetricFamily> serverFamilies(const HttpStats& stats) {
  std::vector<MetricFamily> all;
  MetricFamily& answers = all.emplace_back();
  answers = {"clusterkit_http_requests_total", "Responses sent, by status class.", Type::Counter, {}};
  for (std::size_t i = 2; i < stats.byClass.size(); ++i) {
    answers.samples.push_back({{{"class", std::to_string(i) + "xx"}}, number(stats.byClass[i]), 0, {}});
  }
  all.push_back(
      family("clusterkit_http_connections", "Client connections open now.", Type::Gauge, number(stats.open)));
  all.push_back(family("clusterkit_http_watchers", "Client connections with a long poll or a stream.",
                       Type::Gauge, number(stats.waiting)));
  all.push_back(family("clusterkit_http_connections_total", "Client connections accepted.", Type::Counter,
                       number(stats.accepted)));
  all.push_back(family("clusterkit_http_refused_connections_total",
                       "Client connections closed because of a limit.", Type::Counter,
                       number(stats.refused)));
  all.push_back(family("clusterkit_http_malformed_requests_total", "Requests that the parser refused.",
                       Type::Counter, number(stats.malformed)));
  all.push_back(family("clusterkit_http_tls_failures_total",
                       "TLS connections that failed during or after the handshake.", Type::Counter,
                       number(stats.tlsFailures)));
  all.push_back(family("clusterkit_http_timeouts_total", "Requests or responses that timed out.",
                       Type::Counter, number(stats.timeouts)));
  all.push_back(family("clusterkit_http_waiting_writes", "Large requests that wait for admission.",
                       Type::Gauge, number(stats.waitingBodies)));
  all.push_back(family("clusterkit_http_refused_writes_total", "Large requests refused because of overload.",
                       Type::Counter, number(stats.refusedBodies)));
  all.push_back(family("clusterkit_http_response_bytes",
                       "Large responses that their clients have not read yet.", Type::Gauge,
                       number(stats.responseBytes)));
  all.push_back(family("clusterkit_http_refused_responses_total",
                       "Responses refused because of http.max_response_memory.", Type::Counter,
                       number(stats.refusedResponses)));
  return all;
}

std::vector<MetricFamily> limitFamilies(const ClientLimits& limits) {
  const auto sample = [](const char* limit, std::uint64_t refused) {
    return MetricFamily::Sample{{{"limit", limit}}, static_cast<double>(refused), 0, {}};
  };
  return {family("clusterkit_http_failed_logins_total", "Requests with an invalid token.", Type::Counter,
                 static_cast<double>(limits.failedLogins())),
          {"clusterkit_http_limited_requests_total",
           "Requests refused because their client was over a limit.",
           Type::Counter,
           {sample("logins", limits.refusedLogins()), sample("writes", limits.refusedWrites())}}};
}

prometheus::ClientMetric converted(const MetricFamily& family, const MetricFamily::Sample& sample) {
  prometheus::ClientMetric metric;
  for (const auto& label : sample.labels) metric.label.push_back({label.name, label.value});
  switch (family.type) {
    case Type::Counter: metric.counter.value = sample.value; break;
    case Type::Gauge: metric.gauge.value = sample.value; break;
    case Type::Histogram:
      metric.histogram.sample_sum = sample.value;
      metric.histogram.sample_count = sample.count;
      for (const auto& bucket : sample.buckets)
        metric.histogram.bucket.push_back({bucket.count, bucket.upperBound});
      break;
  }
  return metric;
}

// Prometheus' text format 0.0.4.
std::string prometheusText(const std::vector<MetricFamily>& families) {
  std::vector<prometheus::MetricFamily> all;
  for (const MetricFamily& source : families) {
    prometheus::MetricFamily& target = all.emplace_back();
    target.name = source.name;
    target.help = source.help;
    target.type = source.type == Type::Counter ? prometheus::MetricType::Counter
                  : source.type == Type::Gauge ? prometheus::MetricType::Gauge
                                               : prometheus::MetricType::Histogram;
    for (const auto& sample : source.samples) target.metric.push_back(converted(source, sample));
  }
  std::ostringstream out;
  prometheus::TextSerializer().Serialize(out, all);
  return std::move(out).str();
}

class MetricsHandler {
 public:
  MetricsHandler(const Cluster& api, const ServerMeters& meters)
      : api_(api), limits_(meters.limits), stats_(meters.stats) {}
  void addTo(Router& router);

 private:
  void metrics(Call& call) const;
  std::string json() const;
  std::string text() const;

  const Cluster& api_;
  const ClientLimits& limits_;
  const HttpStats* const& stats_;
};

void MetricsHandler::addTo(Router& router) {
  router.add({Method::get, "/metrics", RequiredAccess::read(AccessArea::Nodes), 0,
              [this](Call& call) { metrics(call); }});
}

void MetricsHandler::metrics(Call& call) const {
  const Query none(call.request.query, {});
  const bool wantsJson = asksFor(call.request, kJson);
  Response response = jsonResponse(wantsJson ? json() : text());
  if (!wantsJson) response.contentType = "text/plain; version=0.0.4; charset=utf-8";
  response.with("Vary", "Accept");
  call.responder.respond(std::move(response));
}

std::string MetricsHandler::json() const {
  const auto state = api_.reader.state();
  const NodeView node = api_.local.node();
  const auto counted = [this](auto read) { return stats_ != nullptr ? read(*stats_) : std::uint64_t{0}; };
  JsonText json;
  json.beginObject().field("node_count", state->nodes.size());
  json.field("partition_count", state->partitions->partitionCount());
  json.field("request_count", counted([](const HttpStats& s) { return s.requests.load(); }));
  json.field("error_count",
             counted([](const HttpStats& s) { return s.byClass[4].load() + s.byClass[5].load(); }));
  writeLastSync(json, node);
  json.flag("is_leader", node.role == ConsensusRole::Leader);
  json.field("raft_state", raftStateName(node.role));
  json.key("uptime_seconds").integer(std::chrono::duration_cast<std::chrono::seconds>(node.uptime).count());
  json.endObject();
  return json.take();
}

std::string MetricsHandler::text() const {
  std::vector<MetricFamily> all = api_.local.metrics();
  const auto addNew = [&all](std::vector<MetricFamily> more) {
    for (MetricFamily& one : more) {
      const bool known =
          std::any_of(all.begin(), all.end(), [&](const MetricFamily& f) { return f.name == one.name; });
      if (!known) all.push_back(std::move(one));
    }
  };
  addNew(clusterMetrics(*api_.reader.state(), api_.local.node(), *api_.reader.membership()));
  addNew(expiryMetrics(api_.local.certificates(), *api_.reader.state(), std::chrono::system_clock::now()));
  if (stats_ != nullptr) addNew(serverFamilies(*stats_));
  addNew(limitFamilies(limits_));
  return prometheusText(all);
}

}  // namespace

void addMetricsRoutes(Router& router, const Backends& backends, const ServerMeters& meters) {
  router.mount<MetricsHandler>(backends.cluster, meters);
}

}  // namespace clusterkit::http
