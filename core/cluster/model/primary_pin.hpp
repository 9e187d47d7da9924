// An operator has chosen the primary of a partition. A pin is a wish: the leader's plans fulfil it while the node may own
// partitions. It names the node's id, so it outlives a lost data folder. It ends when the node is removed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/fields/big_endian_key.hpp"
#include "cluster/fields/record_fields.hpp"
#include "cluster/model/node.hpp"
#include "clusterkit/types.hpp"
#include "placement/partition_id.hpp"

namespace clusterkit {

struct ApplyStep;
struct AuditView;
struct ClusterState;
struct Outcome;

struct PrimaryPin {
  PartitionId partition;
  NodeId node;
  LogIndex pinnedAt;
  bool reached = false;  // the node has been the primary since: after a failure it waits like any other node
};

struct PinPrimary {
  static constexpr std::string_view name = "pin_primary";
  static constexpr std::uint32_t since = 2;
  PartitionId partition;
  NodeId node = {};  // empty: the pin goes
};
Outcome applyBody(ApplyStep& step, const PinPrimary& command);
std::optional<AuditView> auditOf(const ClusterState& state, const PinPrimary& command);

auto tableOf(fields::Type<PrimaryPin>)
    -> fields::Table<fields::Varint<1, &PrimaryPin::partition>, fields::Data<2, &PrimaryPin::node>,
                     fields::Varint<3, &PrimaryPin::pinnedAt>, fields::Varint<4, &PrimaryPin::reached>>;
auto tableOf(fields::Type<PinPrimary>)
    -> fields::Table<fields::Varint<1, &PinPrimary::partition>, fields::Data<2, &PinPrimary::node>>;

inline std::string keyOf(const PrimaryPin& pin) { return std::string(BigEndianKey(pin.partition)); }

}  // namespace clusterkit
