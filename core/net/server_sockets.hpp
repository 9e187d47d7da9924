// Poco's server sockets for every address of a host. They and the connections that they accept are
// non-blocking and close-on-exec from the start, so a script that another thread starts never inherits one.
#pragma once

#include <Poco/Net/ServerSocket.h>

#include <vector>

#include "net/address.hpp"

namespace clusterkit::net {

// Listens and throws as listenOn() in listening.hpp describes. An event loop often finds no connection
// pending, so acceptConnection() does not throw: it returns a socket without a descriptor, and sets errno. It
// does not report the client's address. [any]
std::vector<Poco::Net::ServerSocket> serverSockets(const Address& address, int backlog);

}  // namespace clusterkit::net
