#include "events/filter/subject_filter.hpp"

#include <algorithm>

#include "cluster/model/event.hpp"

namespace clusterkit {
namespace {

constexpr std::string_view kServiceItem = "service:", kKeyItem = "key:";
constexpr const char *kServiceType = "service_change", *kValueType = "value_change",
                     *kSessionType = "session_change";

}  // namespace

bool SubjectFilter::add(std::string_view item) {
  if (item.starts_with(kServiceItem) && item != kServiceItem)
    services_.emplace(item.substr(kServiceItem.size()));
  else if (item.starts_with(kKeyItem) && item != kKeyItem)
    keyPrefixes_.emplace_back(item.substr(kKeyItem.size()));
  else
    return false;
  return true;
}

std::vector<std::string> SubjectFilter::items() const {
  std::vector<std::string> all;
  for (const std::string& service : services_) all.push_back(std::string(kServiceItem) + service);
  for (const std::string& prefix : keyPrefixes_) all.push_back(std::string(kKeyItem) + prefix);
  return all;
}

std::function<bool(const ClusterEvent&)> SubjectFilter::asTest() const {
  if (services_.empty() && keyPrefixes_.empty()) return {};
  return [filter = *this](const ClusterEvent& event) { return filter.passes(event); };
}

std::vector<std::string> SubjectFilter::serviceTypes() const {
  if (services_.empty()) return {};
  return {kServiceType};
}

std::vector<std::string> SubjectFilter::keyTypes() const {
  if (keyPrefixes_.empty()) return {};
  return {std::string(kValueType), std::string(kSessionType)};
}

bool SubjectFilter::narrows(std::string_view type) const {
  return (!services_.empty() && type == kServiceType) ||
         (!keyPrefixes_.empty() && (type == kValueType || type == kSessionType));
}

bool SubjectFilter::passes(const ClusterEvent& event) const {
  if (!narrows(eventType(event.body))) return true;
  if (const auto* change = std::get_if<ValueChange>(&event.body)) return hasPrefixOf(change->key);
  if (const auto* change = std::get_if<SessionChange>(&event.body)) return hasPrefixOf(change->key);
  return services_.contains(eventSubject(event.body));
}

bool SubjectFilter::hasPrefixOf(std::string_view key) const {
  return std::ranges::any_of(keyPrefixes_,
                             [key](const std::string& prefix) { return key.starts_with(prefix); });
}

}  // namespace clusterkit
