// Inspects the certificates of nodes, on connections that use Context::forPeers(). [any]
#pragma once

#include <string>
#include <vector>

#include "tls/context.hpp"
#include "tls/period.hpp"
#include "tls/stream.hpp"

namespace clusterkit::tls {

// An Identity is the holder's name, and the period in which the whole chain is valid.
struct Identity : Period {
  // Without a common name, each of these alternative names identifies the holder.
  std::vector<std::string> aliases = {};
  bool has(const std::string& wanted) const;
};

struct OwnIdentity {
  Identity identity;
  // This says why other nodes reject the certificate at this time. It is empty if they accept it.
  std::string outOfTime;
};
// Verifies the own certificate of `context`, which was created from `files`. Throws FileError if a node with
// the same CAs would reject the certificate regardless of the time.
OwnIdentity ownIdentity(const Context& context, const Files& files);
// Returns why other nodes would reject this certificate now from the member that is known as `name`, or an
// empty string.
std::string whyNotOf(const std::string& name, const OwnIdentity& own, const Files& files);

// Returns the identity of the other end. The stream must be established.
Identity peerIdentity(const Stream& stream);
// Returns why `context` would reject the certificate that the other end has shown, or an empty string if it
// would accept it.
std::string distrustOf(const Stream& stream, const Context& context);

}  // namespace clusterkit::tls
