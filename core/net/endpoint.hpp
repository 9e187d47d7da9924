// The addresses in a transport's options and of its peers. Errors are thrown as the plugin SDK's Error.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "net/address.hpp"
#include "net/listening.hpp"

namespace clusterkit::net {

// "host:port", "[v6]:port", ":port". An empty host becomes defaultHost; without a port, defaultPort counts.
// Throws Error(CK_INVALID) that quotes the text. Pure.
Address parseEndpoint(std::string_view text, std::string_view defaultHost);
Address parseEndpoint(std::string_view text, std::string_view defaultHost, std::uint16_t defaultPort);

// Throws Error(CK_INVALID) when other nodes could not dial a transport with these options. Pure.
void requireDialable(const Address& listen, std::string_view advertise);
// What other nodes dial: `advertise`, with the port of `bound` if it has none; `bound` if it is empty. Pure.
std::string advertisedEndpoint(const Address& bound, std::string_view advertise);

// listenOn(), with the errors that ck_transport_1.start promises.
Listening listenForPeers(const Address& wanted, int backlog);

}  // namespace clusterkit::net
