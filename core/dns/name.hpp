// Domain names as their labels, from the left and without the root. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::dns {

using Name = std::vector<std::string>;

inline constexpr std::size_t kMaxLabelBytes = 63,
                             kMaxNameBytes = 255;  // of names with their lengths and the root

Name labelsOf(std::string_view dotted);
std::string joined(const Name& name, std::size_t first, std::size_t count);  // with dots
bool endsWith(const Name& name, const Name& suffix);                         // in any case
Name operator+(Name left, const Name& right);
bool isValid(const Name& name);

// As in a packet: each label behind its length, then the root.
std::string wireName(const Name& name);
std::optional<Name> readWireName(std::string_view bytes);  // without compression

}  // namespace clusterkit::dns
