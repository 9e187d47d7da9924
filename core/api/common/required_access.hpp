// The permission that a route requires. There is no default, so a route without one does not compile.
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
  // Requires any valid token if authentication is enabled.
  static RequiredAccess token() { return RequiredAccess(Kind::Token); }
  static RequiredAccess read(AccessArea area) { return {Kind::Area, area, AccessRight::Read}; }
  static RequiredAccess write(AccessArea area) { return {Kind::Area, area, AccessRight::Write}; }
  // These require a permission for the key that is the last parameter of the path.
  static RequiredAccess readKey() { return {Kind::Key, AccessArea::Values, AccessRight::Read}; }
  static RequiredAccess writeKey() { return {Kind::Key, AccessArea::Values, AccessRight::Write}; }
  // These require a permission for all keys that begin with the query parameter `prefix`.
  static RequiredAccess readKeys() { return {Kind::Prefix, AccessArea::Values, AccessRight::Read}; }
  static RequiredAccess writeKeys() { return {Kind::Prefix, AccessArea::Values, AccessRight::Write}; }
  // Requires read permission for the query parameter `key`. Without that parameter it acts as readKeys().
  static RequiredAccess watchKeys() { return {Kind::KeyOrPrefix, AccessArea::Values, AccessRight::Read}; }
  // Requires a token, and counts as a write for the rate limit. The handler authorizes each part of the body.
  static RequiredAccess transaction() {
    return byHandler(AccessRight::Write, "the permission of each condition and operation");
  }
  // Requires a token, and leaves the rest to the handler (caller_permissions.hpp), because the permission
  // depends on the body or on the state. `text` is a literal that describes the permission.
  static RequiredAccess byHandler(AccessRight right, const char* text);
  // These require a permission for the service that is the first parameter of the path.
  static RequiredAccess readService() { return {Kind::Name, AccessArea::Services, AccessRight::Read}; }
  static RequiredAccess writeService() { return {Kind::Name, AccessArea::Services, AccessRight::Write}; }
  // Requires write permission for the followed service. The handler calls authorizeFollowedService().
  static RequiredAccess writeFollowedService() {
    return byHandler(AccessRight::Write, "services:{followed service}=write");
  }
  // The first two require a permission for the group that is the first parameter of the path. The third
  // requires one for all groups whose names begin with the query parameter `prefix`.
  static RequiredAccess readGroup() { return {Kind::Name, AccessArea::Groups, AccessRight::Read}; }
  static RequiredAccess writeGroup() { return {Kind::Name, AccessArea::Groups, AccessRight::Write}; }
  static RequiredAccess readGroups() { return {Kind::Prefix, AccessArea::Groups, AccessRight::Read}; }
  // Requires read permission for the group in the query parameter `group`, or without it for the nodes.
  static RequiredAccess readOwners() { return {Kind::Owners, AccessArea::Nodes, AccessRight::Read}; }
  static RequiredAccess anotherNode() { return RequiredAccess(Kind::Node); }
  RequiredAccess orAnotherNode() const;
  // Returns a copy that still requires write permission, but does not count against the write rate limit.
  RequiredAccess withoutRateLimit() const;

  bool isNothing() const { return kind_ == Kind::Nothing; }
  bool isOnlyForNodes() const { return kind_ == Kind::Node; }
  bool letsNodesIn() const { return isOnlyForNodes() || nodes_; }
  // Tells whether a request counts against the write rate limit.
  bool changes() const { return hasRule() && rule_.right == AccessRight::Write && limited_; }
  // Returns the permission that this request needs. Returns nothing if it needs none, if the handler
  // decides, or if only nodes may send it. `path` holds the decoded {…} parts of the pattern.
  std::optional<AccessRule> ruleFor(const Request& head, const std::vector<std::string>& path) const;
  // Returns a description for tables, such as "nodes=read or another node" or "values:{key}=write".
  std::string text() const;

 private:
  enum class Kind : std::uint8_t {
    Nothing,
    Token,
    Area,
    Key,
    Prefix,
    KeyOrPrefix,
    Handler,
    Name,
    Owners,
    Node
  };
  explicit RequiredAccess(Kind kind) : kind_(kind) {}
  RequiredAccess(Kind kind, AccessArea area, AccessRight right) : kind_(kind), rule_{area, right} {}
  bool hasRule() const { return kind_ != Kind::Nothing && kind_ != Kind::Token && kind_ != Kind::Node; }

  Kind kind_;
  AccessRule rule_ = {};
  const char* text_ = "";  // Only Kind::Handler has one.
  bool nodes_ = false, limited_ = true;
};

}  // namespace clusterkit::http
