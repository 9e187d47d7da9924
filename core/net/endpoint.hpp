// Parses the addresses in a transport's options and those of its peers. Errors are thrown as the plugin SDK's
// Error. All functions but listenForPeers() are pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "net/address.hpp"
#include "net/listening.hpp"

namespace clusterkit::net {

// Parses "host:port", "[v6]:port" or ":port". An empty host becomes `defaultHost`. A missing port becomes
// `defaultPort`, and is an error in the overload without one. Throws Error(CK_INVALID), which quotes the
// text.
Address parseEndpoint(std::string_view text, std::string_view defaultHost);
Address parseEndpoint(std::string_view text, std::string_view defaultHost, std::uint16_t defaultPort);

// Throws Error(CK_INVALID) if other nodes could not dial the transport, because `listen` is a wildcard and
// `advertise` is empty.
void requireDialable(const Address& listen, std::string_view advertise);
// Returns the address that other nodes dial. This is `advertise`, with the port of `bound` if it has none, or
// `bound` if `advertise` is empty. Throws Error(CK_INVALID) if `advertise` is malformed.
std::string advertisedEndpoint(const Address& bound, std::string_view advertise);

// Works like listenOn(), but throws the errors that ck_transport_1.start specifies.
Listening listenForPeers(const Address& wanted, int backlog);

}  // namespace clusterkit::net
