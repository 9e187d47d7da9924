#include "net/endpoint.hpp"

#include <arpa/inet.h>

#include <cerrno>
#include <charconv>
#include <clusterkit/plugin.hpp>
#include <optional>
#include <system_error>

#include "net/lookup.hpp"

namespace clusterkit::net {
namespace {

[[noreturn]] void refuse(std::string_view text, const char* why) {
  throw Error(CK_INVALID, "'" + std::string(text) + "' is not an address: " + why);
}

std::uint16_t parsePort(std::string_view text, std::string_view digits) {
  unsigned value = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (error != std::errc{} || end != digits.data() + digits.size() || value > 65535)
    refuse(text, "the port must be a number from 0 to 65535");
  return static_cast<std::uint16_t>(value);
}

// libzmq would read other characters as a device, a source address or a path.
bool hasOnlyHostCharacters(std::string_view host) {
  for (const char c : host) {
    const bool allowed = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                         c == '.' || c == '-' || c == '_';
    if (!allowed) return false;
  }
  return true;
}

Address parse(std::string_view text, std::string_view defaultHost, std::optional<std::uint16_t> port) {
  std::string_view host = text, digits;
  bool hasPort = false;
  if (text.starts_with('[')) {
    const auto close = text.find(']');
    if (close == std::string_view::npos) refuse(text, "the closing ] is missing");
    host = text.substr(1, close - 1);
    if (in6_addr v6{}; inet_pton(AF_INET6, std::string(host).c_str(), &v6) != 1)
      refuse(text, "only an IPv6 address goes in brackets");
    const std::string_view rest = text.substr(close + 1);
    if (!rest.empty() && rest[0] != ':') refuse(text, "only :port may follow the ]");
    hasPort = !rest.empty();
    if (hasPort) digits = rest.substr(1);
  } else {
    const auto colon = text.rfind(':');
    hasPort = colon != std::string_view::npos;
    if (hasPort) {
      host = text.substr(0, colon);
      digits = text.substr(colon + 1);
    }
    if (!hasOnlyHostCharacters(host))
      refuse(text, "the host must be a name or an IP address, IPv6 in brackets");
  }
  if (!hasPort && !port) refuse(text, "host:port is needed");
  if (host.empty()) host = defaultHost;
  if (host.empty()) refuse(text, "the host is missing");
  return {std::string(host), hasPort ? parsePort(text, digits) : *port};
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
  return parse(text, defaultHost, std::nullopt);
}

Address parseEndpoint(std::string_view text, std::string_view defaultHost, std::uint16_t defaultPort) {
  return parse(text, defaultHost, defaultPort);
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
