#include "cluster/groups/group.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "base/units.hpp"
#include "base/utf8.hpp"
#include "cluster/fields/big_endian_key.hpp"
#include "net/address.hpp"
#include "placement/fair_shares.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kMaxGroupName = 63;  // This is the limit of a DNS label.
constexpr std::size_t kMaxName = 128, kMaxAddress = 255;
constexpr std::uint32_t kHighestTolerance = 1000;

bool isMadeOf(std::string_view name, std::size_t longest, std::string_view others) {
  return !name.empty() && name.size() <= longest && std::ranges::all_of(name, [others](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || others.find(c) != std::string_view::npos;
  });
}

bool isPlainText(std::string_view text) {
  const auto controls = [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; };
  return text.size() <= kMaxName && isUtf8(text) && std::ranges::none_of(text, controls);
}

std::string timeFault(std::string_view field, Duration value, Duration least, Duration most) {
  if (value >= least && value <= most) return {};
  return std::string(field) + " must be " + formatDuration(least) + " to " + formatDuration(most) +
         ", it is " + formatDuration(value);
}

std::string numberFault(std::string_view field, std::uint32_t value, std::uint32_t most) {
  if (value >= 1 && value <= most) return {};
  return std::string(field) + " must be 1 to " + std::to_string(most) + ", it is " + std::to_string(value);
}

}  // namespace

std::string_view toString(GroupKind kind) {
  switch (kind) {
    case GroupKind::Numbered: return "partitions";
    case GroupKind::Tasks: return "tasks";
  }
  return {};
}

std::string_view toString(WorkerStatus status) {
  switch (status) {
    case WorkerStatus::Active: return "active";
    case WorkerStatus::Leaving: return "leaving";
    case WorkerStatus::Evicted: return "evicted";
    case WorkerStatus::Absent: return "absent";
  }
  return {};
}

std::string_view toString(GrantState state) {
  switch (state) {
    case GrantState::Free: return "free";
    case GrantState::Held: return "held";
    case GrantState::Releasing: return "releasing";
    case GrantState::Reserved: return "reserved";
  }
  return {};
}

std::string Group::parentOf(const std::string& partition) const {
  const auto number = parsePartitionId(partition);
  if (!splitting || !number || number->value >= partitions) return partition;
  return toString(PartitionId(number->value % formerCount));
}

std::vector<std::string> Group::childrenOf(const std::string& parent) const {
  std::vector<std::string> children;
  const auto number = parsePartitionId(parent);
  if (!splitting || !number || number->value >= formerCount) return children;
  for (std::uint32_t child = number->value + formerCount; child < partitions; child += formerCount)
    children.push_back(toString(PartitionId(child)));
  return children;
}

Duration healthPeriodOf(const WorkerRecord& worker) { return std::min(worker.ttl, kDefaultWorkerTtl); }

Duration penaltyAfter(std::uint32_t count, Duration healthPeriod) {
  return healthPeriod * (3 << (std::clamp(count, 1U, 5U) - 1));
}

std::string groupPrefix(std::string_view group) { return std::string(group).append(1, '\0'); }

std::string workerKey(std::string_view group, std::string_view id) { return groupPrefix(group).append(id); }

// The marker byte keeps any task name from colliding with an encoded number.
std::string partitionKey(std::string_view group, std::string_view name) {
  if (const auto numbered = parsePartitionId(name))
    return groupPrefix(group).append(1, '#').append(BigEndianKey(*numbered));
  return groupPrefix(group).append(1, '=').append(name);
}

std::string faultOfGroupName(std::string_view name) {
  if (isMadeOf(name, kMaxGroupName, "_-")) return {};
  return "a group's name must have 1 to 63 of a-z, 0-9, '_' and '-', not " + inQuotes(name);
}

std::string faultOfWorkerName(std::string_view field, std::string_view name) {
  if (isMadeOf(lowered(name), kMaxName, "._-:@")) return {};
  return std::string(field) + " must have 1 to 128 of letters, digits, '.', '_', '-', ':' and '@', not " +
         inQuotes(name);
}

std::string faultOfTaskName(std::string_view name) {
  if (!name.empty() && isPlainText(name)) return {};
  return "a task's name must have 1 to 128 bytes of UTF-8 without control characters, not " + inQuotes(name);
}

std::string faultOf(const GroupSettings& settings) {
  std::string fault = timeFault("grace", settings.grace, 0s, 24h);
  if (fault.empty()) fault = timeFault("delay", settings.delay, 0s, 10min);
  if (fault.empty()) fault = timeFault("max_ttl", settings.maxTtl, kMinWorkerTtl, kMaxWorkerTtl);
  if (fault.empty()) fault = timeFault("release_timeout", settings.releaseTimeout, 1s, 24h);
  if (fault.empty()) fault = numberFault("tolerance", settings.tolerance, kHighestTolerance);
  return fault;
}

std::string faultOf(const WorkerRecord& worker, const GroupSettings& settings) {
  std::string fault = faultOfWorkerName("a worker's id", worker.id);
  if (fault.empty()) fault = faultOfWorkerName("run", worker.run);
  if (fault.empty()) fault = numberFault("weight", worker.weight, kMaxNodeWeight);
  if (fault.empty() && worker.maxPartitions != 0)
    fault = numberFault("max_partitions", worker.maxPartitions, kMaxPartitionsOfGroup);
  if (!fault.empty()) return fault;
  if (fault = timeFault("ttl", worker.ttl, kMinWorkerTtl, settings.maxTtl); !fault.empty())
    return worker.ttl > settings.maxTtl ? fault + "; the group's max_ttl is the limit" : fault;
  if (!worker.address.empty() && (worker.address.size() > kMaxAddress || !parseAddress(worker.address)))
    return "address must be HOST:PORT, not " + inQuotes(worker.address);
  if (!isPlainText(worker.zone))
    return "zone may have 128 bytes of UTF-8 without control characters, not " + inQuotes(worker.zone);
  return {};
}

}  // namespace clusterkit
