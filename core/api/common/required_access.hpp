// What a route asks of its callers. There is no default: a route that does not say it does not compile.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cluster/model/access_rules.hpp"
#include "http/common/message.hpp"

namespace clusterkit::http {

class RequiredAccess {
 public:
  static RequiredAccess nothing() { return RequiredAccess(Kind::Nothing); }
  static RequiredAccess token() { return RequiredAccess(Kind::Token); }  // any, while access is closed
  static RequiredAccess read(AccessArea area) { return {Kind::Area, area, AccessRight::Read}; }
  static RequiredAccess write(AccessArea area) { return {Kind::Area, area, AccessRight::Write}; }
  // Of the value whose key is the last part of the path.
  static RequiredAccess readKey() { return {Kind::Key, AccessArea::Values, AccessRight::Read}; }
  static RequiredAccess writeKey() { return {Kind::Key, AccessArea::Values, AccessRight::Write}; }
  // Of all values whose keys begin with the parameter `prefix`.
  static RequiredAccess readKeys() { return {Kind::Prefix, AccessArea::Values, AccessRight::Read}; }
  static RequiredAccess writeKeys() { return {Kind::Prefix, AccessArea::Values, AccessRight::Write}; }
  // Of the value in the parameter `key`; without it, as readKeys().
  static RequiredAccess watchKeys() { return {Kind::KeyOrPrefix, AccessArea::Values, AccessRight::Read}; }
  // A token, and it counts as a write. The handler authorizes each part of the body.
  static RequiredAccess transaction() { return {Kind::Body, AccessArea::Values, AccessRight::Write}; }
  // Of the group whose name is the first part of the path; of all groups whose names begin with `prefix`.
  static RequiredAccess readGroup() { return {Kind::Group, AccessArea::Groups, AccessRight::Read}; }
  static RequiredAccess writeGroup() { return {Kind::Group, AccessArea::Groups, AccessRight::Write}; }
  static RequiredAccess readGroups() { return {Kind::Prefix, AccessArea::Groups, AccessRight::Read}; }
  // Of the group in the parameter `group`; without it, of the nodes.
  static RequiredAccess readOwners() { return {Kind::Owners, AccessArea::Nodes, AccessRight::Read}; }
  static RequiredAccess anotherNode() { return RequiredAccess(Kind::Node); }
  RequiredAccess orAnotherNode() const;
  RequiredAccess withoutRateLimit() const;  // it needs the right to write, and writes nothing

  bool isNothing() const { return kind_ == Kind::Nothing; }
  bool isOnlyForNodes() const { return kind_ == Kind::Node; }
  bool letsNodesIn() const { return isOnlyForNodes() || nodes_; }
  bool changes() const { return hasRule() && rule_.right == AccessRight::Write && limited_; }
  // The rule that this request needs; none: no rule is needed, or none helps. `path`: the {…} parts of the pattern,
  // decoded.
  std::optional<AccessRule> ruleFor(const Request& head, const std::vector<std::string>& path) const;
  std::string text() const;  // "nodes=read or another node", "values:{key}=write"; for tables

 private:
  enum class Kind : std::uint8_t {
    Nothing,
    Token,
    Area,
    Key,
    Prefix,
    KeyOrPrefix,
    Body,
    Group,
    Owners,
    Node
  };
  explicit RequiredAccess(Kind kind) : kind_(kind) {}
  RequiredAccess(Kind kind, AccessArea area, AccessRight right) : kind_(kind), rule_{area, right} {}
  bool hasRule() const { return kind_ != Kind::Nothing && kind_ != Kind::Token && kind_ != Kind::Node; }

  Kind kind_;
  AccessRule rule_ = {};
  bool nodes_ = false, limited_ = true;
};

}  // namespace clusterkit::http
