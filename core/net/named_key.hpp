// A transport with certificates gives the name in its certificate as its key, so that a renewed certificate changes
// nothing for the cluster. A member may change any other key, but never one such name for another. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace clusterkit::net {

inline constexpr std::string_view kNamedKey = "certificate of ";

inline std::string namedKey(std::string_view name) { return std::string(kNamedKey).append(name); }

// Nothing for an empty key, and for one of another kind.
inline std::optional<std::string> nameInKey(std::string_view key) {
  if (!key.starts_with(kNamedKey)) return std::nullopt;
  return std::string(key.substr(kNamedKey.size()));
}

}  // namespace clusterkit::net
