#include "services/spec/service.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

constexpr std::size_t kMaxTextBytes = 1024;
constexpr std::size_t kMaxTagBytes = 64 * 1024;  // of all together

std::size_t bytesOf(const std::vector<std::string>& tags) {
  std::size_t bytes = 0;
  for (const std::string& tag : tags) bytes += tag.size() + 2;  // as it is stored
  return bytes;
}

bool isPlain(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](unsigned char c) { return c >= 0x20 && c != 0x7f; });
}

}  // namespace

bool isServiceName(std::string_view text) {
  return !text.empty() && text.size() <= kMaxServiceNameBytes && isPlain(text);
}

bool isServiceText(std::string_view text) { return text.size() <= kMaxTextBytes && isPlain(text); }

std::string checkServiceSpec(const ServiceSpec& spec) {
  if (!isServiceName(spec.service))
    return "a service name must have 1 to 128 bytes without control characters";
  const std::string where = "service " + spec.service + ": ";
  if (!spec.id.empty() && !isServiceName(spec.id)) {
    return where + "an id must have 1 to 128 bytes without control characters";
  }
  if (!isServiceText(spec.address)) return where + "the address is too long or has control characters";
  if (spec.port > 65535) return where + "port " + std::to_string(spec.port) + " is above 65535";
  if (hasWideTags(spec) && bytesOf(spec.tags) > kMaxTagBytes) return where + "the tags have more than 64 KiB";
  if (spec.meta.size() > kMaxServiceMeta) return where + "more than 64 meta entries";
  if (!std::all_of(spec.tags.begin(), spec.tags.end(), isPlain))
    return where + "a tag has control characters";
  const auto isMeta = [](const auto& entry) {
    return isServiceName(entry.first) && isServiceText(entry.second);
  };
  if (!std::all_of(spec.meta.begin(), spec.meta.end(), isMeta)) {
    return where + "a meta entry has no name, is too long or has control characters";
  }
  return {};
}

bool hasWideTags(const ServiceSpec& spec) {
  return spec.tags.size() > kMaxServiceTags ||
         std::ranges::any_of(spec.tags, [](const std::string& tag) { return tag.size() > kMaxTextBytes; });
}

ServiceInstance instanceOn(std::string_view nodeId, const ServiceSpec& spec, Passing passing) {
  ServiceInstance instance{spec, std::string(nodeId), passing};
  if (instance.spec.id.empty()) instance.spec.id = instance.node;
  return instance;
}

const std::string& idOnNode(const ServiceSpec& spec) { return spec.id.empty() ? spec.service : spec.id; }

std::string serviceKey(std::string_view service, std::string_view id) {
  return std::string(service).append(1, '\0').append(id);
}

}  // namespace clusterkit
