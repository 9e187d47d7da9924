// The permissions of a token and their text form, such as "nodes=read" or "values:app/=write". All functions
// are pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/fields/record_fields.hpp"

namespace clusterkit {

enum class AccessArea : std::uint8_t { Nodes = 1, Values, Services, Events, Snapshots, Admin, Groups };
enum class AccessRight : std::uint8_t { Read = 1, Write };  // Write includes Read.
std::string_view toString(AccessArea area);
std::string_view toString(AccessRight right);
constexpr FeatureLevel sinceLevel(AccessArea area) { return area == AccessArea::Groups ? 2 : 0; }
constexpr bool hasPrefixes(AccessArea area) {
  return area == AccessArea::Values || area == AccessArea::Groups || area == AccessArea::Services;
}
// From this feature level on, a permission for services can have a prefix.
inline constexpr FeatureLevel kServicePrefixLevel = 8;

// An AccessRule is one permission. It also describes what a request needs. Then `prefix` is the key that the
// request uses, or the common prefix of its keys.
struct AccessRule {
  AccessArea area = AccessArea::Nodes;
  AccessRight right = AccessRight::Read;
  // `prefix` limits the rule to the keys, groups or services whose names begin with it. Empty means all. It
  // must be empty unless hasPrefixes(area).
  std::string prefix = {};

  friend bool operator==(const AccessRule&, const AccessRule&) = default;
};
struct RulePrefixField : fields::Data<3, &AccessRule::prefix> {
  static FeatureLevel level(const AccessRule& rule) {
    return rule.area == AccessArea::Services && !rule.prefix.empty() ? kServicePrefixLevel : 0;
  }
};
auto tableOf(fields::Type<AccessRule>) -> fields::Table<fields::Word<1, &AccessRule::area>,
                                                        fields::Word<2, &AccessRule::right>, RulePrefixField>;

// Parses the text form. Throws std::invalid_argument with one line that names what is allowed.
AccessRule parseRule(std::string_view text);
std::string textOf(const AccessRule& rule);

// Returns a write permission for every area.
const std::vector<AccessRule>& everyRule();

// Returns whether one of `rules` covers `needed`.
bool permits(const std::vector<AccessRule>& rules, const AccessRule& needed);

}  // namespace clusterkit
