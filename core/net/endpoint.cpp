#include "net/endpoint.hpp"

#include <cerrno>
#include <clusterkit/plugin.hpp>
#include <system_error>

#include "net/lookup.hpp"

namespace clusterkit::net {
namespace {

// `whole` is `text` with its port.
Address parseWithPort(std::string_view text, std::string_view whole, std::string_view defaultHost) {
  auto address = parseAddress(whole);
  if (address && whole.starts_with(':')) address->host = defaultHost;
  if (address && !address->host.empty()) return *address;
  throw Error(
      CK_INVALID,
      "'" + std::string(text) +
          "' is not an address: expected host:port, with IPv6 in brackets and a port from 0 to 65535");
}

[[noreturn]] void throwListenError(const Address& wanted, const std::system_error& error) {
  const std::string address = toString(wanted);
  switch (const int reason = error.code().value()) {
    case EADDRINUSE:
      throw Error(
          CK_CONFLICT,
          address +
              " is in use by another process; set transport.listen, whose default is the HTTP port plus 1000",
          EADDRINUSE);
    case EACCES: throw Error(CK_DENIED, "no permission to listen on " + address, EACCES);
    case EADDRNOTAVAIL: throw Error(CK_INVALID, address + " is not an address of this machine", reason);
    default: throw Error(CK_IO, "cannot listen on " + address + ": " + error.code().message(), reason);
  }
}

}  // namespace

Address parseEndpoint(std::string_view text, std::string_view defaultHost) {
  return parseWithPort(text, text, defaultHost);
}

Address parseEndpoint(std::string_view text, std::string_view defaultHost, std::uint16_t defaultPort) {
  const bool hasPort = text.contains(':') && !text.ends_with(']');
  return parseWithPort(text, std::string(text) + (hasPort ? "" : ":" + std::to_string(defaultPort)),
                       defaultHost);
}

void requireDialable(const Address& listen, std::string_view advertise) {
  if (advertise.empty() && listen.isWildcard())
    throw Error(CK_INVALID, "listen = " + toString(listen) + " needs advertise: the others cannot dial it");
}

std::string advertisedEndpoint(const Address& bound, std::string_view advertise) {
  if (advertise.empty()) return toString(bound);
  Address told = parseEndpoint(advertise, "", bound.port);
  if (told.port == 0) told.port = bound.port;
  return toString(told);
}

Listening listenForPeers(const Address& wanted, int backlog) try {
  return listenOn(wanted, backlog);
} catch (const LookupError& error) {
  throw Error(CK_INVALID, "cannot listen on " + toString(wanted) + ": " + error.what());
} catch (const std::system_error& error) {
  throwListenError(wanted, error);
}

}  // namespace clusterkit::net
