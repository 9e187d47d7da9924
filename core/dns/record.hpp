// A DNS question and its answer, as plain values. The enumerators have the numbers of the protocol.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "discovery/order.hpp"
#include "dns/name.hpp"

namespace clusterkit::dns {

enum class Type : std::uint16_t {
  A = 1,
  Ns = 2,
  Cname = 5,
  Soa = 6,
  Ptr = 12,
  Txt = 16,
  Aaaa = 28,
  Srv = 33,
  Any = 255
};

enum class Code : std::uint8_t {
  NoError = 0,
  FormErr = 1,
  ServFail = 2,
  NxDomain = 3,
  NotImp = 4,
  Refused = 5,
  BadVersion = 16  // The EDNS version is not supported.
};

inline constexpr std::size_t kIpv4Bytes = 4, kIpv6Bytes = 16;
inline Type typeOf(const std::string& address) { return address.size() == kIpv4Bytes ? Type::A : Type::Aaaa; }
// Returns true if a question of type `asked` matches a record of type `has`.
inline bool wants(Type asked, Type has) { return asked == has || asked == Type::Any; }

// HostAddresses is a recursor's result for a host name outside the domain.
struct HostAddresses {
  std::vector<std::string> addresses;  // Each address has 4 or 16 bytes. The list is sorted.
  std::uint32_t ttl = 0;
};
// Looks up a host by its name in lower case. Returns null if nothing is known about it.
using OutsideHosts = std::function<const HostAddresses*(const std::string& host)>;

struct Question {
  Name name;  // The name keeps the client's spelling.
  Type type = Type::A;
  std::size_t enough = SIZE_MAX;  // This many records overflow the packet, so no more need to be built.
  OutsideHosts outside = {};      // This is empty if no recursors are configured.
};

struct Record {
  Name name;
  Type type = Type::A;
  std::string address = {};                          // A, AAAA: 4 or 16 bytes
  Name target = {};                                  // CNAME, NS, PTR, SRV; for SOA, the zone itself
  std::uint16_t priority = 0, weight = 0, port = 0;  // SRV
  std::string text = {};                             // TXT, up to 255 bytes
  std::uint32_t serial = 0;                          // SOA
  std::uint32_t ttl = 0;                             // seconds
  std::vector<std::string> glue = {};                // addresses of the target, for the additional section
  discovery::Standing standing = {};

  friend bool operator==(const Record&, const Record&) = default;
};

// `answers` starts with the chain of aliases, if there is one. The other records are in a stable order that
// is valid input for discovery::drawOrder(). Several aliases of one name are alternatives: each packet
// contains one of them.
struct Answer {
  Code code = Code::NoError;
  std::vector<Record> answers = {}, authority = {};
};

}  // namespace clusterkit::dns
