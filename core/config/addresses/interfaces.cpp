#include "config/addresses/interfaces.hpp"

#include <arpa/inet.h>
#include <linux/if_addr.h>
#include <net/if.h>
#include <netlink/route/addr.h>
#include <netlink/route/link.h>

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <new>
#include <ranges>
#include <utility>

#include "config/addresses/subnet.hpp"
#include "options/section.hpp"

namespace clusterkit {
namespace {

using NetlinkSocket = std::unique_ptr<nl_sock, decltype(&nl_socket_free)>;
using NetlinkCache = std::unique_ptr<nl_cache, decltype(&nl_cache_free)>;

void requireNetlink(int result) {
  if (result < 0)
    throw ConfigError(std::string("the network interfaces cannot be listed: ") + nl_geterror(result));
}

template <typename Object>
std::vector<Object*> objectsIn(const NetlinkCache& cache) {
  std::vector<Object*> all;
  for (nl_object* at = nl_cache_get_first(cache.get()); at != nullptr; at = nl_cache_get_next(at))
    all.push_back(reinterpret_cast<Object*>(at));
  return all;
}

// Device is an interface while its addresses are collected.
struct Device {
  Interface listed;
  bool isLoopback = false;
};

void addAddress(Device& device, rtnl_addr* address) {
  const int family = rtnl_addr_get_family(address);
  const unsigned flags = rtnl_addr_get_flags(address);
  const nl_addr* local = rtnl_addr_get_local(address);
  std::array<char, INET6_ADDRSTRLEN> text{};
  // inet_ntop() refuses the families other than IPv4 and IPv6.
  if (local == nullptr || (flags & IFA_F_DADFAILED) != 0 ||
      ::inet_ntop(family, nl_addr_get_binary_addr(local), text.data(), text.size()) == nullptr)
    return;
  const bool isSingleHost = std::cmp_equal(rtnl_addr_get_prefixlen(address), bitsOf(text.data()));
  // IFA_F_SECONDARY is the same bit as IFA_F_TEMPORARY.
  const bool isExtra = (flags & (IFA_F_SECONDARY | IFA_F_DEPRECATED)) != 0 || device.isLoopback ||
                       (isSingleHost && (flags & IFA_F_PERMANENT) != 0);
  // The kernel lists the oldest IPv4 address first, but the newest one of IPv6.
  std::vector<AssignedAddress>& all = device.listed.addresses;
  all.insert(family == AF_INET ? all.end() : std::ranges::find_if(all, isIpv6Address, &AssignedAddress::text),
             {text.data(), isExtra, rtnl_addr_get_create_time(address)});
}

}  // namespace

std::vector<Interface> listInterfaces() {
  const NetlinkSocket socket(nl_socket_alloc(), nl_socket_free);
  if (!socket) throw std::bad_alloc();
  // gVisor would acknowledge the first list after its end, and libnl would read that as the second one.
  nl_socket_disable_auto_ack(socket.get());
  requireNetlink(nl_connect(socket.get(), NETLINK_ROUTE));
  NetlinkCache links(nullptr, nl_cache_free), addresses(nullptr, nl_cache_free);
  requireNetlink(rtnl_link_alloc_cache(socket.get(), AF_UNSPEC, std::out_ptr(links)));
  requireNetlink(rtnl_addr_alloc_cache(socket.get(), std::out_ptr(addresses)));

  std::map<int, Device> devices;  // The key is the interface's index.
  for (rtnl_link* link : objectsIn<rtnl_link>(links)) {
    const unsigned flags = rtnl_link_get_flags(link);
    devices[rtnl_link_get_ifindex(link)] = {{rtnl_link_get_name(link), {}, (flags & IFF_UP) != 0},
                                            (flags & IFF_LOOPBACK) != 0};
  }
  for (rtnl_addr* address : objectsIn<rtnl_addr>(addresses))
    if (const auto device = devices.find(rtnl_addr_get_ifindex(address)); device != devices.end())
      addAddress(device->second, address);
  return devices | std::views::values | std::views::transform(&Device::listed) |
         std::ranges::to<std::vector>();
}

}  // namespace clusterkit
