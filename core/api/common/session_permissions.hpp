// Decides who may use a session, on the native API and on Consul's port.
//
// A permission for all services covers every session. Otherwise a caller needs write permission for some key,
// and the session's locks decide. A session has no owner, so it stays usable when its client changes tokens.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "api/common/router.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::http {

enum class SessionUse : std::uint8_t {
  Create,
  Show,   // The session must hold no lock, or one whose key the caller may write.
  Renew,  // The rule of Show applies.
  Lock,   // So it does here, or a further lock would let a caller renew another client's session.
  End,    // The caller must be permitted to write the key of every lock.
};

// Returns what the route of this use declares. Its handler must call authorizeSession().
RequiredAccess sessionAccess(SessionUse use);

// Acts as authorize() (caller_permissions.hpp). An unknown session holds no lock, so the handler reports it.
void authorizeSession(Call& call, const ClusterState& state, SessionUse use, const std::string& id = {});

// Throws RequestError 403 unless the caller may see the session in `state`. Call it before a response shows
// a newer state than authorizeSession() has seen. Any thread may call it.
void requireVisibleSession(std::string_view by, const ClusterState& state, const std::string& id);

}  // namespace clusterkit::http
