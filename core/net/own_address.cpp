#include "net/own_address.hpp"

#include <ifaddrs.h>
#include <netinet/in.h>

#include <cerrno>
#include <memory>
#include <system_error>

#include "net/address.hpp"

namespace clusterkit::net {

bool isOwnAddress(const SocketAddress& address) {
  const std::string host = address.host();
  if (Address{host, 0}.isLoopback()) return true;
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) throw std::system_error(errno, std::generic_category(), "getifaddrs");
  const std::unique_ptr<ifaddrs, decltype(&::freeifaddrs)> owned(first, ::freeifaddrs);
  const socklen_t size = address.family() == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
  for (const ifaddrs* one = first; one != nullptr; one = one->ifa_next)
    if (one->ifa_addr != nullptr && one->ifa_addr->sa_family == address.family() &&
        SocketAddress(one->ifa_addr, size).host() == host)
      return true;
  return false;
}

}  // namespace clusterkit::net
