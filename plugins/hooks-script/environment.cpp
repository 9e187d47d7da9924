#include "environment.hpp"

#include <cstdlib>
#include "partition_call.hpp"

namespace clusterkit::script {

std::vector<std::string> environmentOf(const Settings& settings, const Event* event) {
  const char* home = std::getenv("HOME");
  std::map<std::string, std::string> all = settings.environment;
  all.emplace("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
  all.emplace("HOME", home != nullptr ? home : "/");
  all.emplace("LANG", "C.UTF-8");
  all.emplace("CLUSTERKIT_SINK", settings.sink);
  if (!settings.node.empty()) all.emplace("CLUSTERKIT_NODE", settings.node);
  if (!settings.address.empty()) all.emplace("CLUSTERKIT_ADDRESS", settings.address);
  if (!settings.localAddress.empty()) all.emplace("CLUSTERKIT_LOCAL_ADDRESS", settings.localAddress);
  // The name differs from the CLI's CLUSTERKIT_AUTHORITIES, which would also apply to other clusters.
  if (!settings.authorities.empty()) all.emplace("CLUSTERKIT_LOCAL_AUTHORITIES", settings.authorities);
  if (event != nullptr) {
    if (isPartitionCall(*event)) all.merge(variablesOfCall(*event));
    all.emplace("CLUSTERKIT_EVENT_TYPE", event->type());
    all.emplace("CLUSTERKIT_EVENT_SEQ", std::to_string(event->seq()));
    all.emplace("CLUSTERKIT_EVENT_SUBJECT", event->subject());
    all.emplace("CLUSTERKIT_EVENT_INDEX", std::to_string(event->index()));
    all.emplace("CLUSTERKIT_EVENT_EPOCH", std::to_string(event->epoch()));
    all.emplace("CLUSTERKIT_EVENT_ATTEMPT", std::to_string(event->attempt()));
    all.emplace("CLUSTERKIT_EVENT_ID", event->id());
  }
  std::vector<std::string> out;
  for (const auto& [name, value] : all) out.push_back(name + "=" + value);
  return out;
}

}  // namespace clusterkit::script
