// The certificates of nodes, whose connections have a Context::forPeers. [any]
#pragma once

#include <string>

#include "tls/context.hpp"
#include "tls/period.hpp"
#include "tls/stream.hpp"

namespace clusterkit::tls {

// The holder's name, and the time in which the certificate and all above it are valid.
using Identity = Period;

struct OwnIdentity {
  Identity identity;
  std::string outOfTime;  // why other nodes refuse the certificate at present; empty: they do not
};
// Of the context that was made of `files`. Throws FileError when a node with the same authorities would refuse the
// certificate at any time.
OwnIdentity ownIdentity(const Context& context, const Files& files);

// Of the other end of an established stream.
Identity peerIdentity(const Stream& stream);
// Why `context` would refuse the certificate that the other end has shown; empty: it would not.
std::string distrustOf(const Stream& stream, const Context& context);

}  // namespace clusterkit::tls
