// What a token allows, as people write it: "nodes=read", "values:app/=write". Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/fields/record_fields.hpp"

namespace clusterkit {

enum class AccessArea : std::uint8_t { Nodes = 1, Values, Services, Events, Snapshots, Admin, Groups };
enum class AccessRight : std::uint8_t { Read = 1, Write };  // Write includes Read
std::string_view toString(AccessArea area);
std::string_view toString(AccessRight right);
constexpr FeatureLevel sinceLevel(AccessArea area) { return area == AccessArea::Groups ? 2 : 0; }
constexpr bool hasPrefixes(AccessArea area) {
  return area == AccessArea::Values || area == AccessArea::Groups;
}

// Also what a request needs: then the prefix is the key, or the prefix of all keys, that it is about.
struct AccessRule {
  AccessArea area = AccessArea::Nodes;
  AccessRight right = AccessRight::Read;
  std::string prefix = {};  // of values' keys, or of groups' names; empty: all. Other areas have none.

  friend bool operator==(const AccessRule&, const AccessRule&) = default;
};
auto tableOf(fields::Type<AccessRule>)
    -> fields::Table<fields::Word<1, &AccessRule::area>, fields::Word<2, &AccessRule::right>,
                     fields::Data<3, &AccessRule::prefix>>;

// Throws std::invalid_argument with one line that names what is allowed.
AccessRule parseRule(std::string_view text);
std::string textOf(const AccessRule& rule);

// Each area with write.
const std::vector<AccessRule>& everyRule();

bool permits(const std::vector<AccessRule>& rules, const AccessRule& needed);

}  // namespace clusterkit
