#include "partition_call.hpp"

#include <string_view>

#include "event_items.hpp"

namespace clusterkit::script {

bool isPartitionCall(const Event& event) {
  const std::string_view type = event.type();
  return type == "partition_copy" || type == "partition_drop" || type == "partition_open";
}

std::map<std::string, std::string> variablesOfCall(const Event& event) {
  const std::map<std::string_view, const char*> names{
      {"partition_id", "CLUSTERKIT_PARTITION"}, {"partition_count", "CLUSTERKIT_PARTITION_COUNT"},
      {"cluster_id", "CLUSTERKIT_CLUSTER_ID"},  {"reason", "CLUSTERKIT_REASON"},
      {"source", "CLUSTERKIT_SOURCE"},          {"source_node", "CLUSTERKIT_SOURCE_NODE"},
      {"target", "CLUSTERKIT_TARGET"},          {"replication_factor", "CLUSTERKIT_REPLICATION_FACTOR"}};
  const std::vector<EventItem> items = itemsOf(std::string(event.json()));
  std::map<std::string, std::string> variables;
  for (std::size_t i = 0; i + 1 < items.size(); ++i) {
    const auto name = names.find(items[i].text);
    if (items[i].kind != EventItem::Kind::key || name == names.end()) continue;
    const EventItem& value = items[i + 1];
    variables[name->second] =
        value.kind == EventItem::Kind::integer ? std::to_string(value.integer) : value.text;
  }
  return variables;
}

}  // namespace clusterkit::script
