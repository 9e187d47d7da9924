#include "config/address_choice.hpp"

#include <algorithm>
#include <utility>

#include "base/node_failure.hpp"
#include "datadir/folder_record.hpp"

namespace clusterkit {
namespace {

// A machine may get another address at each boot.
constexpr std::size_t kMaxKeptAddresses = 16;

// A node that has never joined has no address to keep, so a corrected list of seeds still counts.
std::optional<FolderRecord> recordOfMember(const std::filesystem::path& dataDir) try {
  std::optional<FolderRecord> record = readRecord(dataDir);
  return record && record->member ? record : std::nullopt;
} catch (const NodeFailure&) {
  return {};  // A start reports this itself, and --print-config works without access to the directory.
}

std::optional<Address> transportListenerOf(const FolderRecord& record) {
  const auto listen = record.transportOptions.values.find("listen");
  return listen == record.transportOptions.values.end() ? std::nullopt : parseAddress(listen->second);
}

}  // namespace

std::string AddressChoice::select(std::string_view selector, const std::string& where) {
  if (!interfaces_) interfaces_ = machine_.interfaces();
  const std::vector<AssignedAddress> matching = matchingAddresses(*interfaces_, selector, where);
  const auto isFormer = [this](const AssignedAddress& one) { return known_.former.contains(one.text); };
  const auto formerCount = std::ranges::count_if(matching, isFormer);
  const bool isDecided =
      matching.size() == 1 || (formerCount == 1 && isFormer(bestAddress(matching, known_)));
  if (!isDecided && !unresolvedSeeds_.empty())
    known_.seeds = machine_.seedAddresses(std::exchange(unresolvedSeeds_, {}));
  return *selected_.insert(bestAddress(matching, known_).text).first;
}

void AddressChoice::consider(const std::filesystem::path& dataDir, std::vector<Address> seeds) {
  known_ = {};
  unresolvedSeeds_ = std::move(seeds);
  selected_.clear();
  const std::optional<FolderRecord> record = recordOfMember(dataDir);
  if (!record) return;
  known_.former = record->addresses;
  const std::optional<Address> listener = transportListenerOf(*record);
  if (!known_.former.empty() || !listener) return;
  // The node has had a fixed address, or ran a version that did not record its choice. Behind a wildcard,
  // that address is unknown, and a seed such as a virtual IP must not replace it.
  if (listener->isWildcard())
    unresolvedSeeds_.clear();
  else
    known_.former = {listener->host};
}

std::set<std::string> AddressChoice::toKeep() const {
  if (!interfaces_ || known_.former.size() >= kMaxKeptAddresses) return selected_;
  std::set<std::string> kept = known_.former;
  for (const Interface& one : *interfaces_)
    for (const AssignedAddress& address : one.addresses)
      if (one.up) kept.erase(address.text);
  kept.insert_range(selected_);
  return kept;
}

}  // namespace clusterkit
