#include "config/sections/service_list.hpp"

#include <algorithm>
#include <map>

#include "base/text.hpp"
#include "config/sections/check_section.hpp"

namespace clusterkit {
namespace {

ConfigError sectionFault(const ConfigSection& section, const std::string& what) {
  return ConfigError(section.origin + ": " + sectionTitle(section) + ": " + what);
}

// IdOwners maps each ID to the section that has it.
using IdOwners = std::map<std::string, const ConfigSection*>;

void claimId(IdOwners& owners, const std::string& id, const ConfigSection& section, const std::string& of) {
  const auto [owner, isNew] = owners.try_emplace(id, &section);
  if (isNew) return;
  throw sectionFault(section, "the " + of + " ID " + inQuotes(id) + " is also that of " +
                                  sectionTitle(*owner->second) + " at " + owner->second->origin +
                                  "; allowed: a different ID for each " + of + " of a node");
}

ServiceSettings& serviceOfCheck(std::vector<ServiceSettings>& services, const CheckedOptions& options) {
  const auto found = std::ranges::find(services, options.text("service"), &ServiceSettings::name);
  if (found != services.end()) return *found;
  std::vector<std::string> names;
  names.reserve(services.size());
  for (const ServiceSettings& service : services) names.push_back(service.name);
  throw options.fault("service", "names no [service.NAME] section; allowed: " + joined(names));
}

// The node's record in the cluster has all instances, without their checks.
void checkNodeLimits(std::size_t instances, std::size_t bytes, const ConfigSection& section) {
  if (instances > kMaxServicesPerNode)
    throw sectionFault(section, "the node has too many services; allowed: 256 [service.NAME] sections");
  if (bytes > kMaxNodeSpecBytes)
    throw sectionFault(
        section,
        "the node's services are too large; allowed: 64KiB for all of them, with their tags and meta");
}

void checkLimits(const ServiceRecord& service, const ConfigSection& section) {
  if (service.checks.size() > kMaxChecks)
    throw sectionFault(section, "its service has too many checks; allowed: 32 checks per instance");
  // Only an instance that needs a registration of its own has this limit.
  const bool isRegistered = !service.checks.empty() || service.passingWeight != 1 ||
                            service.warningWeight != 1 || service.enableTagOverride;
  if (isRegistered && fields::TableOf<ServiceRecord>::size(service) > kMaxServiceBytes)
    throw sectionFault(section, "the instance is too large; allowed: 64KiB with its tags, meta and checks");
}

}  // namespace

std::vector<ServiceSettings> readServices(const std::vector<CheckedSection>& sections,
                                          const CheckRules& rules, const std::string& nodeHost,
                                          const std::filesystem::path& base) {
  std::vector<ServiceSettings> services;
  IdOwners instanceIds, checkIds;
  std::size_t bytes = 0;
  const auto complete = [&](ServiceSettings& service, const CheckedSection& from) {
    const std::vector<ServiceCheck>& checks = service.record.checks;
    addCheck(service, from.options, from.section, rules, base);
    if (!checks.empty()) claimId(checkIds, checks.back().spec.id, from.section, "check");
    checkLimits(service.record, from.section);
  };
  for (const CheckedSection& one : sections) {
    if (one.section.kind != "service") continue;
    ServiceSettings& service = services.emplace_back(readService(one.options, one.section, nodeHost));
    claimId(instanceIds, service.record.spec.id, one.section, "instance");
    complete(service, one);
    ServiceSpec stored = service.record.spec;
    if (stored.id == stored.service) stored.id.clear();  // The node's record omits the default ID.
    bytes += fields::TableOf<ServiceSpec>::size(stored);
    checkNodeLimits(services.size(), bytes, one.section);
  }
  for (const CheckedSection& one : sections)
    if (one.section.kind == "check") complete(serviceOfCheck(services, one.options), one);
  return services;
}

}  // namespace clusterkit
