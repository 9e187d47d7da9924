#include "config/address_choice.hpp"

#include <algorithm>
#include <utility>

#include "base/node_failure.hpp"
#include "config/addresses/subnet.hpp"
#include "datadir/folder_record.hpp"

namespace clusterkit {
namespace {

// A node that has never joined has no address to keep, so a corrected list of seeds still counts.
std::set<std::string> formerAddresses(const std::filesystem::path& dataDir) try {
  const std::optional<FolderRecord> record = readRecord(dataDir);
  if (!record || !record->member) return {};
  if (!record->addresses.empty()) return record->addresses;
  // The node has had a fixed address, or ran a version that did not record its choice.
  std::set<std::string> hosts;
  for (const auto& [key, value] : record->transportOptions.values) {
    if (key != "listen" && key != "advertise") continue;
    if (const auto address = parseAddress(value).or_else([&value] { return parseAddress(value + ":0"); }))
      hosts.insert(address->host);
  }
  return hosts;
} catch (const NodeFailure&) {
  return {};  // A start reports this itself, and --print-config works without access to the directory.
}

}  // namespace

std::string AddressChoice::select(std::string_view selector, const std::string& where) {
  if (!interfaces_) interfaces_ = machine_.interfaces();
  const std::vector<AssignedAddress> matching = matchingAddresses(*interfaces_, selector, where);
  const auto isFormer = [this](const AssignedAddress& one) { return known_.former.contains(one.text); };
  if (matching.size() > 1 && std::ranges::count_if(matching, isFormer) != 1 && !unresolvedSeeds_.empty())
    known_.seeds = machine_.seedAddresses(std::exchange(unresolvedSeeds_, {}));
  const AssignedAddress& best = bestAddress(matching, known_);
  const bool isFallback = best.isExtra || (isIpv6Address(best.text) && !parseSubnet(selector));
  hasStandIn_ = hasStandIn_ || (isFallback && !isFormer(best));
  selected_.insert(best.text);
  return best.text;
}

void AddressChoice::consider(const std::filesystem::path& dataDir, std::vector<Address> seeds) {
  known_ = {formerAddresses(dataDir), {}};
  unresolvedSeeds_ = std::move(seeds);
  selected_.clear();
  hasStandIn_ = false;
}

std::set<std::string> AddressChoice::toKeep() const {
  return hasStandIn_ && !known_.former.empty() ? known_.former : selected_;
}

}  // namespace clusterkit
