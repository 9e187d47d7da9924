#include "api/common/session_permissions.hpp"

#include <optional>

#include "api/common/caller_permissions.hpp"
#include "api/common/endpoint_call.hpp"

namespace clusterkit::http {
namespace {

AccessRule ruleForAllSessions(SessionUse use) {
  return {AccessArea::Services, use == SessionUse::Show ? AccessRight::Read : AccessRight::Write};
}

// Returns the permission that a caller without ruleForAllSessions() lacks, or an empty string.
std::string missingKeyPermission(std::string_view by, const ClusterState& state, SessionUse use,
                                 const std::string& id) {
  if (!somePermission(by, state, AccessArea::Values, AccessRight::Write))
    return "values:KEY=write for the key to lock, or " + textOf(ruleForAllSessions(use));
  if (state.sessions.find(id) == nullptr) return {};
  const std::vector<AccessRule>& rules = permissionsOf(by, state);
  std::string missing;
  for (auto held = state.heldLocks.from(id); held && held->key.starts_with(id); ++held) {
    const AccessRule needed{AccessArea::Values, AccessRight::Write, state.locks.find(held->value)->key};
    const bool isPermitted = permits(rules, needed);
    if (isPermitted && use != SessionUse::End) return {};
    if (!isPermitted && missing.empty()) missing = textOf(needed);
  }
  return missing;
}

}  // namespace

RequiredAccess sessionAccess(SessionUse use) {
  switch (use) {
    case SessionUse::Show:
      return RequiredAccess::byHandler(AccessRight::Read, "values:{a locked key}=write or services=read");
    case SessionUse::Renew:
      return RequiredAccess::byHandler(AccessRight::Write, "values:{a locked key}=write or services=write")
          .withoutRateLimit();
    case SessionUse::End:
      return RequiredAccess::byHandler(AccessRight::Write,
                                       "values:{each locked key}=write or services=write");
    case SessionUse::Create:
    case SessionUse::Lock: break;
  }
  return RequiredAccess::byHandler(AccessRight::Write, "values:{any key}=write or services=write");
}

void authorizeSession(Call& call, const ClusterState& state, SessionUse use, const std::string& id) {
  call.rule = ruleForAllSessions(use);
  if (permits(permissionsOf(call.by, state), *call.rule)) return;
  const std::string missing = missingKeyPermission(call.by, state, use, id);
  // A stale state may lack a lock that the end of the session would release.
  if (!missing.empty() || use == SessionUse::End) requireCurrentState(call);
  if (!missing.empty()) refuseWithout(call.by, missing);
  call.rule = somePermission(call.by, state, AccessArea::Values, AccessRight::Write);
}

void requireVisibleSession(std::string_view by, const ClusterState& state, const std::string& id) {
  if (permits(permissionsOf(by, state), ruleForAllSessions(SessionUse::Show))) return;
  if (const std::string missing = missingKeyPermission(by, state, SessionUse::Show, id); !missing.empty())
    refuseWithout(by, missing);
}

}  // namespace clusterkit::http
