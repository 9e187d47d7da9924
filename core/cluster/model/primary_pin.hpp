// Pins, by which an operator chooses the primary of a partition. A pin is a preference: the leader's plans
// follow it while the node may own partitions. It names a node id, so it survives the loss of a data
// directory. It is deleted when the node is removed.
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
  // `reached` is true once the node has been the primary since it was pinned. After a later failure, the node
  // waits like any other before it becomes the primary again.
  bool reached = false;
};

struct PinPrimary {
  static constexpr std::string_view name = "pin_primary";
  static constexpr std::uint32_t since = 2;
  PartitionId partition;
  NodeId node = {};  // An empty id removes the pin.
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
