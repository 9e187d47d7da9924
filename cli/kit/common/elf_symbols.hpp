// The dynamic symbols of a shared object, read from its bytes. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace clusterkit::kit {

struct ElfSymbols {
  std::vector<std::string> exported, unique, imported;  // a GNU-unique symbol is not among the exported ones
};

// `file` has passed readPluginNotes. Nothing: it has no section of dynamic symbols, or a damaged one.
std::optional<ElfSymbols> readElfSymbols(std::span<const std::uint8_t> file);

}  // namespace clusterkit::kit
