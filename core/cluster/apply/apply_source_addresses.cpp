// Records the addresses from which a member's machine connects to the other members.
#include <algorithm>

#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/model/source_addresses.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMaxNumericAddressBytes = 45;

// Apply must decide alike on all nodes, so it does not ask the C library to parse the address.
bool looksLikeIpAddress(std::string_view text) {
  return !text.empty() && text.size() <= kMaxNumericAddressBytes &&
         text.find_first_not_of("0123456789abcdef.:") == std::string_view::npos;
}

bool areSourceAddresses(const std::vector<std::string>& addresses) {
  return addresses.size() <= kMaxSourceAddresses && std::ranges::all_of(addresses, looksLikeIpAddress);
}

}  // namespace

bool fits(const PersistentMap<SourceAddresses>::Entry& entry) {
  return !entry.value.addresses.empty() && areSourceAddresses(entry.value.addresses);
}

Outcome applyBody(ApplyStep& step, const SetSourceAddresses& command) {
  const NodeRecord* node = step.state.findNode(command.member);
  if (node == nullptr) return refused(OutcomeCode::NotFound, "no such member in the cluster");
  if (node->spec.boot != command.boot)
    return refused(OutcomeCode::StaleNode, "node " + node->spec.id + " has restarted");
  if (!areSourceAddresses(command.addresses))
    return refused(OutcomeCode::InvalidArgument, "a node may record up to 8 numeric IP addresses");
  if (command.addresses.empty())
    step.state.sourceAddresses.erase(BigEndianKey(command.member));
  else
    put(step.state.sourceAddresses, step.seed(), {command.member, command.addresses});
  return {};
}

}  // namespace clusterkit
