// The service registry: the services that applications find by name, and their health checks. Each instance
// has one record, identified by its node and its id on that node. From feature level 1 on, the registry also
// holds the services from the nodes' configurations.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/persistent_map.hpp"
#include "cluster/fields/change_log.hpp"
#include "cluster/fields/record_fields.hpp"
#include "cluster/model/node.hpp"
#include "services/spec/service_check.hpp"

namespace clusterkit {

struct ApplyStep;
struct Outcome;

inline constexpr std::size_t kMaxServices = 100'000;
// The limit for an encoded record, without the output of its checks.
inline constexpr std::size_t kMaxServiceBytes = 64 * 1024;
inline constexpr std::size_t kMaxStatusChanges = 1000;  // The limit is per command.
inline constexpr std::uint32_t kMaxServiceWeight = 65'535;
// From this feature level on, services have records of their own, and their IDs are unique per node.
inline constexpr FeatureLevel kServiceRecordLevel = 1;
// From this feature level on, an instance records the processes that keep it registered.
inline constexpr FeatureLevel kServiceRunsLevel = 8;
inline constexpr std::size_t kMaxServiceRuns = 128;  // The limit is per instance.
// From this feature level on, a check's output is also replicated while its status stays the same.
inline constexpr FeatureLevel kOutputUpdatesLevel = 8;

struct ServiceCheck {
  CheckSpec spec;
  CheckStatus status = CheckStatus::Critical;
  std::string output = {};  // The check's node updates this at a limited rate.
  LogIndex changedAt = {};  // This is the index at which the status changed.

  friend bool operator==(const ServiceCheck&, const ServiceCheck&) = default;
};

// A MovedCheck has kept its status when its instance moved to another node, and has had no result since.
struct MovedCheck {
  std::string id;
  WallTime since;  // Later moves keep this time, so that they do not prolong the status.
};

// A TaggedAddress is an additional address of a service or an external node, under a name such as "wan".
struct TaggedAddress {
  std::string tag;
  std::string address;
  std::uint32_t port = 0;

  friend bool operator==(const TaggedAddress&, const TaggedAddress&) = default;
};

struct ServiceRecord {
  NodeId node;
  // `spec.id` is unique on the node. A record with neither id nor name is not a service, but holds the checks
  // of the node itself.
  ServiceSpec spec;
  bool fixed = false;              // The service comes from the configuration of its node.
  bool enableTagOverride = false;  // This is Consul's flag that lets others change the tags.
  // `external` is true if the node is not a member of the cluster. Nobody runs the checks then, and whoever
  // registered the service keeps it up to date. The record of such a node itself holds its address and meta.
  bool external = false;
  std::uint32_t passingWeight = 1, warningWeight = 1;
  std::vector<ServiceCheck> checks = {};
  LogIndex createdAt = {}, changedAt = {};
  // These two fields exist from feature level 2 on, for Consul's clients.
  std::vector<TaggedAddress> taggedAddresses = {};  // They are sorted by tag.
  std::string nodeUuid = {};                        // Only an external node has one.
  // The name and id identify the instance in the whole cluster, so a registration at another node moves it.
  bool clusterWide = false;
  // A cluster-wide instance had to leave these nodes, in this order, and returns to them (service_moves.hpp).
  std::vector<NodeId> formerNodes = {};
  // Only logs and snapshots of version 0.8 set this flag. It has no effect, but is a part of the state hash.
  bool wildcardAddress = false;
  // These random numbers identify the processes that keep the instance registered, the oldest first. Several
  // share an instance during a graceful restart, or as workers on one port.
  std::vector<std::uint64_t> runs = {};
  std::vector<MovedCheck> movedChecks = {};

  // Returns whether this is the record of a node itself, and not of a service.
  bool ofNode() const { return spec.service.empty(); }
  // Returns whether the check is defined in the configuration of the node.
  bool configures(const ServiceCheck& check) const { return fixed && !check.spec.attached; }
};

// Returns one line that says why the record is invalid, or an empty string if it may be stored.
std::string checkService(const ServiceRecord& service);
// Returns the record for a service in the configuration of `node`.
ServiceRecord fixedService(const NodeId& node, const ServiceSpec& spec);

bool hasCheck(const ServiceRecord& service, std::string_view id);
void dropCheck(ServiceRecord& service, std::string_view id);
// Attaches a check to a service, and replaces any check with the same id. Attached checks are sorted by id,
// so attaching the same check again changes nothing.
void attachCheck(ServiceRecord& service, ServiceCheck check);

// RegisterService creates or replaces a service. Checks whose definition is unchanged keep their status.
// Attached checks are kept, unless `expected` is set, which shows that the sender has seen them. A
// cluster-wide service also replaces the instances with its name and id on all other nodes. Without
// `expected`, a registration that has a run keeps the runs of an instance with the same address and port.
struct RegisterService {
  static constexpr std::string_view name = "register_service";
  static constexpr std::uint32_t since = 1;
  ServiceRecord service;
  // If `expected` is set, it must equal `changedAt` of the current record. 0 requires that there is none.
  std::optional<std::uint64_t> expected = {};
  // `externalNode` is stored before the service, by the same command.
  std::optional<ServiceRecord> externalNode = {};
};
// DeregisterService removes a service. One from the configuration returns when its node restarts. Removing
// the record of an external node also removes all its services.
struct DeregisterService {
  static constexpr std::string_view name = "deregister_service";
  static constexpr std::uint32_t since = 1;
  NodeId node;
  std::string id;
  // This names the service of a cluster-wide instance, which is also removed if it has just left `node`.
  std::string clusterWideOf = {};
  // If this is not 0, only that run ends, and the service is removed only if it was the last one.
  std::uint64_t run = 0;
};
// SetCheckStatuses stores the results of one node's checks. Checks that no longer exist are skipped.
struct SetCheckStatuses {
  static constexpr std::string_view name = "set_check_statuses";
  static constexpr std::uint32_t since = 1;
  struct Change {
    std::string check;
    CheckStatus status = CheckStatus::Critical;
    std::string output;
  };
  // A RunChange adds a run to the instance `id`, or ends it as DeregisterService does.
  struct RunChange {
    std::string id;
    std::uint64_t run = 0;
    bool hasEnded = false;
  };
  NodeId node;
  std::vector<Change> changes = {};
  std::vector<RunChange> runs = {};
  // These replace only the outputs of checks, and are skipped for a check that has another status by now.
  std::vector<Change> outputs = {};
};
Outcome applyBody(ApplyStep& step, const RegisterService& command);
Outcome applyBody(ApplyStep& step, const DeregisterService& command);
Outcome applyBody(ApplyStep& step, const SetCheckStatuses& command);

using ServicePointer = std::shared_ptr<const ServiceRecord>;

// Returns a key that sorts all records of one node together. This relies on names containing no NUL.
inline std::string keyOnNode(std::string_view node, std::string_view id) {
  return std::string(node).append(1, '\0').append(id);
}
inline std::string keyOf(const ServicePointer& service) { return keyOnNode(service->node, service->spec.id); }

inline bool fits(const PersistentMap<ServicePointer>::Entry& service) {
  return checkService(*service.value).empty();
}

// A ParkedService is a service whose node a recovery has removed. No lookup finds it until that node joins
// again.
struct ParkedService {
  ServicePointer service;  // The pointer is never null.
};
inline std::string keyOf(const ParkedService& parked) { return keyOf(parked.service); }
inline bool fits(const PersistentMap<ParkedService>::Entry& parked) {
  return parked.value.service && checkService(*parked.value.service).empty();
}

// An InstanceChange names an instance that has changed. It also describes the instance before the change, as
// far as needed to rule out that it matched a filter.
struct InstanceChange {
  std::string key;         // This is the instance's keyOnNode().
  std::uint64_t tags = 0;  // This is a Bloom filter.
  bool existed = false, passedChecks = false;

  friend auto operator<=>(const InstanceChange&, const InstanceChange&) = default;
};

// ServiceIndex is derived from the services and their nodes, and is not part of a snapshot.
struct ServiceIndex {
  PersistentMap<ServicePointer> byName;  // The key is serviceKey(name, key on the node).
  PersistentMap<std::string> byCheck;    // It maps keyOnNode(node, check) to the id of the check's service.
  // `spellings` holds the names in use, by serviceKey(name in lower case, name), because Consul's clients
  // ignore case.
  PersistentMap<std::string> spellings;
  // `changedAt` maps a service name to the last change of its instances, their statuses or their nodes.
  // Everything before the snapshot that this node last loaded counts as changed at that snapshot's index.
  PersistentMap<LogIndex> changedAt;
  // `instanceChanges` maps a service name to its latest changes (service_changes.hpp).
  PersistentMap<ChangeLog<InstanceChange>> instanceChanges;
  LogIndex listedAt;    // A service or an external node was last added or removed at this index.
  LogIndex vanishedAt;  // A service last lost its final instance at this index.
  LogIndex checkedAt;   // The status or output of any check last changed at this index.
};

namespace fields {

struct ServiceTags : Message<5, &ServiceSpec::tags> {
  static FeatureLevel level(const ServiceSpec& spec) { return hasWideTags(spec) ? 2 : 0; }
};
auto tableOf(Type<ServiceSpec>)
    -> Table<Data<1, &ServiceSpec::service>, Data<2, &ServiceSpec::id>, Data<3, &ServiceSpec::address>,
             Varint<4, &ServiceSpec::port>, ServiceTags, Message<6, &ServiceSpec::meta>>;
auto tableOf(Type<CheckSpec>)
    -> Table<Data<1, &CheckSpec::id>, Data<2, &CheckSpec::name>, Data<3, &CheckSpec::notes>,
             Word<4, &CheckSpec::kind>, Data<5, &CheckSpec::target>, Message<6, &CheckSpec::arguments>,
             Data<7, &CheckSpec::method>, Message<8, &CheckSpec::headers>, Data<9, &CheckSpec::body>,
             Varint<10, &CheckSpec::anyCertificate>, Varint<11, &CheckSpec::interval>,
             Varint<12, &CheckSpec::timeout>, Varint<13, &CheckSpec::deregisterAfter>,
             Data<14, &CheckSpec::serverName>, Varint<15, &CheckSpec::attached>,
             Since<2, Varint<16, &CheckSpec::tls>>, Since<2, Varint<17, &CheckSpec::noRedirects>>,
             Since<2, Varint<18, &CheckSpec::successesBeforePassing>>,
             Since<2, Varint<19, &CheckSpec::failuresBeforeWarning>>,
             Since<2, Varint<20, &CheckSpec::failuresBeforeCritical>>,
             Since<2, Varint<21, &CheckSpec::outputBytes>>, Since<8, Data<22, &CheckSpec::origin>>>;
auto tableOf(Type<TaggedAddress>)
    -> Table<Data<1, &TaggedAddress::tag>, Data<2, &TaggedAddress::address>, Varint<3, &TaggedAddress::port>>;
auto tableOf(Type<ServiceCheck>)
    -> Table<Message<1, &ServiceCheck::spec>, Word<2, &ServiceCheck::status>, Data<3, &ServiceCheck::output>,
             Varint<4, &ServiceCheck::changedAt>>;
auto tableOf(Type<MovedCheck>) -> Table<Data<1, &MovedCheck::id>, Varint<2, &MovedCheck::since>>;
auto tableOf(Type<ServiceRecord>) -> Table<
    Data<1, &ServiceRecord::node>, Message<2, &ServiceRecord::spec>, Varint<3, &ServiceRecord::fixed>,
    Varint<4, &ServiceRecord::enableTagOverride>, Varint<5, &ServiceRecord::passingWeight>,
    Varint<6, &ServiceRecord::warningWeight>, Message<7, &ServiceRecord::checks>,
    Varint<8, &ServiceRecord::createdAt>, Varint<9, &ServiceRecord::changedAt>,
    Varint<10, &ServiceRecord::external>, Since<2, Message<11, &ServiceRecord::taggedAddresses>>,
    Since<2, Data<12, &ServiceRecord::nodeUuid>>, Since<4, Varint<13, &ServiceRecord::clusterWide>>,
    Since<6, Message<14, &ServiceRecord::formerNodes>>, Since<7, Varint<15, &ServiceRecord::wildcardAddress>>,
    Since<8, Fixed64s<16, &ServiceRecord::runs>>, Since<8, Message<17, &ServiceRecord::movedChecks>>>;
auto tableOf(Type<ParkedService>) -> Table<Message<1, &ParkedService::service>>;
auto tableOf(Type<RegisterService>)
    -> Table<Message<1, &RegisterService::service>, OptionalVarint<2, &RegisterService::expected>,
             Message<3, &RegisterService::externalNode>>;
auto tableOf(Type<DeregisterService>)
    -> Table<Data<1, &DeregisterService::node>, Data<2, &DeregisterService::id>,
             Since<8, Data<3, &DeregisterService::clusterWideOf>>,
             Since<8, Fixed64<4, &DeregisterService::run>>>;
auto tableOf(Type<SetCheckStatuses::Change>)
    -> Table<Data<1, &SetCheckStatuses::Change::check>, Word<2, &SetCheckStatuses::Change::status>,
             Data<3, &SetCheckStatuses::Change::output>>;
auto tableOf(Type<SetCheckStatuses::RunChange>)
    -> Table<Data<1, &SetCheckStatuses::RunChange::id>, Fixed64<2, &SetCheckStatuses::RunChange::run>,
             Varint<3, &SetCheckStatuses::RunChange::hasEnded>>;
auto tableOf(Type<SetCheckStatuses>)
    -> Table<Data<1, &SetCheckStatuses::node>, Message<2, &SetCheckStatuses::changes>,
             Since<8, Message<3, &SetCheckStatuses::runs>>, Since<8, Message<4, &SetCheckStatuses::outputs>>>;

}  // namespace fields
}  // namespace clusterkit
