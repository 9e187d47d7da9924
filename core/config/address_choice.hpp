// Selects the addresses for ${system.address.…} while one configuration is read. The choice depends on the
// data directory and the seeds, which are themselves configured. The variables are therefore expanded twice:
// once to find these two, and again after consider().
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "config/addresses/address_rule.hpp"
#include "config/machine.hpp"

namespace clusterkit {

// AddressChoice lists the machine's interfaces at most once, so all values see the same addresses. Use it on
// one thread that may block. The machine must outlive it.
class AddressChoice {
 public:
  explicit AddressChoice(const Machine& machine) : machine_(machine) {}

  // Returns the address that `selector` means. Throws like listInterfaces() and matchingAddresses().
  std::string select(std::string_view selector, const std::string& where);
  bool wasUsed() const { return interfaces_.has_value(); }

  // Starts the selection again for the node with this data directory and these seeds.
  void consider(const std::filesystem::path& dataDir, std::vector<Address> seeds);
  // Returns the addresses that the node's next start should prefer. They include the former ones that the
  // machine lacks, because the selected ones may only stand in for them until DHCP responds.
  std::set<std::string> toKeep() const;

 private:
  const Machine& machine_;
  std::optional<std::vector<Interface>> interfaces_;
  std::vector<Address> unresolvedSeeds_;
  KnownAddresses known_;
  std::set<std::string> selected_;
};

}  // namespace clusterkit
