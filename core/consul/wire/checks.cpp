#include "consul/wire/checks.hpp"

#include "cluster/model/services.hpp"
#include "consul/wire/catalog.hpp"
#include "consul/wire/check_definition.hpp"

namespace clusterkit::consul {
namespace {

constexpr std::string_view kNodeHealth = "serfHealth";

// The definition of an external check is optional.
bool isDefined(const CheckSpec& spec) { return spec.interval != Duration{}; }

std::string_view typeOf(const ServiceRecord& service, const CheckSpec& spec) {
  if (isMaintenance(spec.id)) return "maintenance";
  return service.external && !isDefined(spec) ? "" : toString(spec.kind);
}

}  // namespace

std::string ownCheckId(std::string_view id) { return std::string(id == kNodeHealth ? kNodeCheck : id); }
std::string_view consulCheckId(std::string_view id) { return id == kNodeCheck ? kNodeHealth : id; }

void writeCheck(JsonText& json, const CheckView& check, Definitions definitions) {
  json.beginObject().field("Node", check.node).field("CheckID", check.id).field("Name", check.name);
  json.field("Status", toString(check.status)).field("Notes", check.notes).field("Output", check.output);
  json.field("ServiceID", check.service ? std::string_view(check.service->spec.id) : "");
  json.field("ServiceName", check.service ? std::string_view(check.service->spec.service) : "");
  json.key("ServiceTags").beginArray();
  if (check.service)
    for (const std::string& tag : check.service->spec.tags) json.string(tag);
  json.endArray().field("Type", check.type);
  if (check.definition != nullptr && definitions == Definitions::Shown)
    writeDefinition(json, *check.definition);
  json.field("CreateIndex", check.createdAt.value).field("ModifyIndex", check.changedAt.value).endObject();
}

void forChecksOf(const ServiceRecord& service, const UseCheck& use) {
  for (const ServiceCheck& check : service.checks) {
    const CheckSpec& spec = check.spec;
    use({service.node, spec.id, spec.name.empty() ? spec.id : spec.name, spec.notes, check.output,
         typeOf(service, spec), check.status, service.ofNode() ? nullptr : &service, service.createdAt,
         check.changedAt, service.external && isDefined(spec) ? &spec : nullptr});
  }
}

void forChecksOfNode(const ClusterState& state, std::string_view node, const UseCheck& use) {
  if (const NodeRecord* member = state.findNode(node)) {
    const bool lives = isLive(member->status);
    use({node, kNodeHealth, "Health of the node", "", lives ? "the node answers" : "the node is down", "",
         lives ? CheckStatus::Passing : CheckStatus::Critical, nullptr, LogIndex(1), LogIndex(1)});
  }
  if (const ServiceRecord* own = findService(state, node, "")) forChecksOf(*own, use);
}

void forAllChecks(const ClusterState& state, const UseCheck& use) {
  for (const auto& node : state.nodes) forChecksOfNode(state, node.key, use);
  for (const auto& service : state.services) {
    const ServiceRecord& record = *service.value;
    if (!record.ofNode() || record.external) forChecksOf(record, use);
  }
}

void writeWithChecks(JsonText& json, const ClusterState& state, const ServiceRecord& service,
                     std::string_view datacenter, Definitions definitions) {
  const auto use = [&](const CheckView& check) { writeCheck(json, check, definitions); };
  json.beginObject().key("Node");
  writeNode(json, findCatalogNode(state, service.node).value_or(CatalogNode{"", service.node, "", {}}),
            datacenter);
  json.key("Service");
  writeService(json, service);
  json.key("Checks").beginArray();
  forChecksOfNode(state, service.node, use);
  forChecksOf(service, use);
  json.endArray().endObject();
}

}  // namespace clusterkit::consul
