// A protected cluster trusts the machines of its members. A machine may connect from an address that its node
// does not advertise, such as a virtual IP, so each node records those addresses. The record is deleted when
// the member is removed, when the protection ends, and by a restore or a recovery.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/persistent_map.hpp"
#include "cluster/fields/big_endian_key.hpp"
#include "cluster/fields/feature_level.hpp"
#include "cluster/fields/record_fields.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct ApplyStep;
struct Outcome;

// From this level on, the state records the source addresses of the members' machines.
inline constexpr FeatureLevel kSourceAddressLevel = 8;
inline constexpr std::size_t kMaxSourceAddresses = 8;  // This limit applies to each member.

// A member without such addresses has no record.
struct SourceAddresses {
  MemberId member;
  std::vector<std::string> addresses;  // They are numeric, and the one that was added last comes first.
};
inline std::string keyOf(const SourceAddresses& record) { return std::string(BigEndianKey(record.member)); }
bool fits(const PersistentMap<SourceAddresses>::Entry& entry);

// SetSourceAddresses replaces a member's record. It emits no event, and does not change the topology.
struct SetSourceAddresses {
  static constexpr std::string_view name = "set_source_addresses";
  static constexpr std::uint32_t since = kSourceAddressLevel;
  MemberId member;
  std::uint64_t boot = 0;  // The command is refused if the node has restarted since.
  std::vector<std::string> addresses = {};
};
Outcome applyBody(ApplyStep& step, const SetSourceAddresses& command);

auto tableOf(fields::Type<SourceAddresses>) -> fields::Table<fields::Fixed64<1, &SourceAddresses::member>,
                                                             fields::Message<2, &SourceAddresses::addresses>>;
auto tableOf(fields::Type<SetSourceAddresses>)
    -> fields::Table<fields::Fixed64<1, &SetSourceAddresses::member>,
                     fields::Fixed64<2, &SetSourceAddresses::boot>,
                     fields::Message<3, &SetSourceAddresses::addresses>>;

}  // namespace clusterkit
