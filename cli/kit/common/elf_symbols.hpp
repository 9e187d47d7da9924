// The dynamic symbols of a shared object, read from its bytes. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace clusterkit::kit {

struct ElfSymbols {
  std::vector<std::string> exported, unique, imported;  // A GNU-unique symbol is not listed in `exported`.
};

// Reads the symbols of a file that has passed readPluginNotes(). Returns nothing if the section of dynamic
// symbols is missing or damaged.
std::optional<ElfSymbols> readElfSymbols(std::span<const std::uint8_t> file);

}  // namespace clusterkit::kit
