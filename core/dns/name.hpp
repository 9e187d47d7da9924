// A domain name is the list of its labels, from left to right and without the root. The functions are pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::dns {

using Name = std::vector<std::string>;

// The limit of a name includes the length bytes and the root.
inline constexpr std::size_t kMaxLabelBytes = 63, kMaxNameBytes = 255;

// Splits a name at its dots, and drops empty labels.
Name labelsOf(std::string_view dotted);
// Joins `count` labels with dots, starting at `first`.
std::string joined(const Name& name, std::size_t first, std::size_t count);
bool endsWith(const Name& name, const Name& suffix);  // Compares case-insensitively.
Name operator+(Name left, const Name& right);
// Returns true if no label is empty, and the labels and the name are within their limits.
bool isValid(const Name& name);

// Encodes a valid name as in a packet: each label after its length, then the root.
std::string wireName(const Name& name);
// Decodes an uncompressed name. Returns nothing if it is malformed.
std::optional<Name> readWireName(std::string_view bytes);

}  // namespace clusterkit::dns
