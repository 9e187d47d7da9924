// A transport with certificates uses the name in its certificate as its member key, so renewing the
// certificate changes nothing for the cluster. A member may change any other kind of key, but never replace
// one such name by another. The functions are pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace clusterkit::net {

inline constexpr std::string_view kNamedKey = "certificate of ";

inline std::string namedKey(std::string_view name) { return std::string(kNamedKey).append(name); }

// Returns the certificate's name, or nothing if the key is empty or of another kind.
inline std::optional<std::string> nameInKey(std::string_view key) {
  if (!key.starts_with(kNamedKey)) return std::nullopt;
  return std::string(key.substr(kNamedKey.size()));
}

}  // namespace clusterkit::net
