#include "api/data/prometheus_targets.hpp"

#include <map>

namespace clusterkit::http {
namespace {

// Returns the label for a key of meta. Characters that Prometheus does not allow become '_'.
std::string labelName(std::string_view text) {
  std::string name = "__meta_clusterkit_meta_";
  for (const char c : text) {
    const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    name += letter ? c : '_';
  }
  return name;
}

// Each tag has a comma on both sides, so that a pattern can match it regardless of its neighbours.
std::string joinedTags(const ServiceSpec& spec) {
  std::string all = spec.tags.empty() ? "" : ",";
  for (const std::string& tag : spec.tags) all += tag + ",";
  return all;
}

}  // namespace

void writePrometheusTarget(JsonText& json, const ClusterState& state, const ServiceView& instance) {
  const ServiceRecord& service = *instance.service;
  json.beginObject().key("targets").beginArray().string(addressOf(state, service)).endArray();
  std::map<std::string, std::string> labels;  // two entries of meta may map to the same label
  for (const auto& [name, value] : service.spec.meta) labels.emplace(labelName(name), value);
  json.key("labels").beginObject();
  json.field("__meta_clusterkit_service", service.spec.service)
      .field("__meta_clusterkit_id", service.spec.id);
  json.field("__meta_clusterkit_node", service.node)
      .field("__meta_clusterkit_status", toString(instance.status));
  json.field("__meta_clusterkit_tags", joinedTags(service.spec));
  for (const auto& [name, value] : labels) json.field(name, value);
  json.endObject().endObject();
}

}  // namespace clusterkit::http
