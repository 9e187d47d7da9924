// The services that applications find by name, with the checks that say how they are: one record for each instance, known
// by its node and its id there. Services of a node's configuration are among them since feature level 1.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/persistent_map.hpp"
#include "cluster/fields/record_fields.hpp"
#include "cluster/model/node.hpp"
#include "services/spec/service_check.hpp"

namespace clusterkit {

struct ApplyStep;
struct Outcome;

inline constexpr std::size_t kMaxServices = 100'000;
inline constexpr std::size_t kMaxServiceBytes = 64 * 1024;  // encoded, without the output of its checks
inline constexpr std::size_t kMaxStatusChanges = 1000;      // in one command
inline constexpr std::uint32_t kMaxServiceWeight = 65'535;

struct ServiceCheck {
  CheckSpec spec;
  CheckStatus status = CheckStatus::Critical;
  std::string output = {};  // when the status changed
  LogIndex changedAt = {};  // the status

  friend bool operator==(const ServiceCheck&, const ServiceCheck&) = default;
};

// Another way to a service or an external node, by a name such as "wan".
struct TaggedAddress {
  std::string tag;
  std::string address;
  std::uint32_t port = 0;

  friend bool operator==(const TaggedAddress&, const TaggedAddress&) = default;
};

struct ServiceRecord {
  NodeId node;
  // Its `id` is unique on the node. Without id and name it is no service: it has the checks of the node itself.
  ServiceSpec spec;
  bool fixed = false;              // by the configuration of its node
  bool enableTagOverride = false;  // others may change the tags; for clients of Consul
  // Its node is no member of the cluster: nobody runs the checks, and whoever has registered it keeps it true. The record
  // of such a node has its address and meta.
  bool external = false;
  std::uint32_t passingWeight = 1, warningWeight = 1;
  std::vector<ServiceCheck> checks = {};
  LogIndex createdAt = {}, changedAt = {};
  // Since feature level 2, for clients of Consul:
  std::vector<TaggedAddress> taggedAddresses = {};  // by tag, ascending
  std::string nodeUuid = {};                        // of an external node

  bool ofNode() const { return spec.service.empty(); }
  // The check stands in the configuration of the node.
  bool configures(const ServiceCheck& check) const { return fixed && !check.spec.attached; }
};

// Empty when the record may be stored, else one line that says what is wrong.
std::string checkService(const ServiceRecord& service);
// As the configuration of `node` has it.
ServiceRecord fixedService(const NodeId& node, const ServiceSpec& spec);

bool hasCheck(const ServiceRecord& service, std::string_view id);
void dropCheck(ServiceRecord& service, std::string_view id);
// Replaces a check with the same id. Attached checks are ordered by id, so that attaching one again changes nothing.
void attachCheck(ServiceRecord& service, ServiceCheck check);

// Replaces the service. Checks that are defined as before keep their status. Attached checks stay, unless `expected`
// shows that the sender has seen them.
struct RegisterService {
  static constexpr std::string_view name = "register_service";
  static constexpr std::uint32_t since = 1;
  ServiceRecord service;
  std::optional<std::uint64_t> expected = {};  // ServiceRecord::changedAt of the one before; 0: there is none
  std::optional<ServiceRecord> externalNode = {};  // stored before the service, in the same step
};
// One of the configuration comes back when its node starts again. The record of an external node takes all its services
// with it.
struct DeregisterService {
  static constexpr std::string_view name = "deregister_service";
  static constexpr std::uint32_t since = 1;
  NodeId node;
  std::string id;
};
// What the checks of one node have found out. Checks that are gone are passed over.
struct SetCheckStatuses {
  static constexpr std::string_view name = "set_check_statuses";
  static constexpr std::uint32_t since = 1;
  struct Change {
    std::string check;
    CheckStatus status = CheckStatus::Critical;
    std::string output;
  };
  NodeId node;
  std::vector<Change> changes;
};
Outcome applyBody(ApplyStep& step, const RegisterService& command);
Outcome applyBody(ApplyStep& step, const DeregisterService& command);
Outcome applyBody(ApplyStep& step, const SetCheckStatuses& command);

using ServicePointer = std::shared_ptr<const ServiceRecord>;

// All of one node side by side. Names hold no NUL.
inline std::string keyOnNode(std::string_view node, std::string_view id) {
  return std::string(node).append(1, '\0').append(id);
}
inline std::string keyOf(const ServicePointer& service) { return keyOnNode(service->node, service->spec.id); }

inline bool fits(const PersistentMap<ServicePointer>::Entry& service) {
  return checkService(*service.value).empty();
}

// A service whose node a recovery has taken out. No lookup finds it until that node joins again.
struct ParkedService {
  ServicePointer service;  // never null
};
inline std::string keyOf(const ParkedService& parked) { return keyOf(parked.service); }
inline bool fits(const PersistentMap<ParkedService>::Entry& parked) {
  return parked.value.service && checkService(*parked.value.service).empty();
}

// What follows from the services and their nodes.
struct ServiceIndex {
  PersistentMap<ServicePointer> byName;  // by serviceKey(name, key on the node)
  PersistentMap<std::string> byCheck;    // by keyOnNode(node, check): the id of the service that has it
  // The names that are in use, by serviceKey(name in lower case, name): clients of Consul ask in any case.
  PersistentMap<std::string> spellings;
  // The last change of instances, statuses or nodes of a service, by its name. Known since this node's last snapshot:
  // what was before counts as changed there.
  PersistentMap<LogIndex> changedAt;
  LogIndex listedAt;    // a service, or an external node, came or went
  LogIndex vanishedAt;  // the last instance of a service went
  LogIndex checkedAt;   // any status changed
};

namespace fields {

struct ServiceTags : Message<5, &ServiceSpec::tags> {
  static FeatureLevel level(const ServiceSpec& spec) { return hasWideTags(spec) ? 2 : 0; }
};
auto tableOf(Type<ServiceSpec>)
    -> Table<Data<1, &ServiceSpec::service>, Data<2, &ServiceSpec::id>, Data<3, &ServiceSpec::address>,
             Varint<4, &ServiceSpec::port>, ServiceTags, Message<6, &ServiceSpec::meta>>;
auto tableOf(Type<CheckSpec>) -> Table<
    Data<1, &CheckSpec::id>, Data<2, &CheckSpec::name>, Data<3, &CheckSpec::notes>, Word<4, &CheckSpec::kind>,
    Data<5, &CheckSpec::target>, Message<6, &CheckSpec::arguments>, Data<7, &CheckSpec::method>,
    Message<8, &CheckSpec::headers>, Data<9, &CheckSpec::body>, Varint<10, &CheckSpec::anyCertificate>,
    Varint<11, &CheckSpec::interval>, Varint<12, &CheckSpec::timeout>,
    Varint<13, &CheckSpec::deregisterAfter>, Data<14, &CheckSpec::serverName>,
    Varint<15, &CheckSpec::attached>, Since<2, Varint<16, &CheckSpec::tls>>,
    Since<2, Varint<17, &CheckSpec::noRedirects>>, Since<2, Varint<18, &CheckSpec::successesBeforePassing>>,
    Since<2, Varint<19, &CheckSpec::failuresBeforeWarning>>,
    Since<2, Varint<20, &CheckSpec::failuresBeforeCritical>>, Since<2, Varint<21, &CheckSpec::outputBytes>>>;
auto tableOf(Type<TaggedAddress>)
    -> Table<Data<1, &TaggedAddress::tag>, Data<2, &TaggedAddress::address>, Varint<3, &TaggedAddress::port>>;
auto tableOf(Type<ServiceCheck>)
    -> Table<Message<1, &ServiceCheck::spec>, Word<2, &ServiceCheck::status>, Data<3, &ServiceCheck::output>,
             Varint<4, &ServiceCheck::changedAt>>;
auto tableOf(Type<ServiceRecord>)
    -> Table<Data<1, &ServiceRecord::node>, Message<2, &ServiceRecord::spec>,
             Varint<3, &ServiceRecord::fixed>, Varint<4, &ServiceRecord::enableTagOverride>,
             Varint<5, &ServiceRecord::passingWeight>, Varint<6, &ServiceRecord::warningWeight>,
             Message<7, &ServiceRecord::checks>, Varint<8, &ServiceRecord::createdAt>,
             Varint<9, &ServiceRecord::changedAt>, Varint<10, &ServiceRecord::external>,
             Since<2, Message<11, &ServiceRecord::taggedAddresses>>,
             Since<2, Data<12, &ServiceRecord::nodeUuid>>>;
auto tableOf(Type<ParkedService>) -> Table<Message<1, &ParkedService::service>>;
auto tableOf(Type<RegisterService>)
    -> Table<Message<1, &RegisterService::service>, OptionalVarint<2, &RegisterService::expected>,
             Message<3, &RegisterService::externalNode>>;
auto tableOf(Type<DeregisterService>)
    -> Table<Data<1, &DeregisterService::node>, Data<2, &DeregisterService::id>>;
auto tableOf(Type<SetCheckStatuses::Change>)
    -> Table<Data<1, &SetCheckStatuses::Change::check>, Word<2, &SetCheckStatuses::Change::status>,
             Data<3, &SetCheckStatuses::Change::output>>;
auto tableOf(Type<SetCheckStatuses>)
    -> Table<Data<1, &SetCheckStatuses::node>, Message<2, &SetCheckStatuses::changes>>;

}  // namespace fields
}  // namespace clusterkit
