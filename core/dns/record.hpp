// A question of DNS and its answer, as values. Numbers are those of the protocol.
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
  Fine = 0,
  Malformed = 1,
  Broken = 2,
  NoSuchName = 3,
  Unsupported = 4,
  Refused = 5,
  BadVersion = 16  // of EDNS
};

inline constexpr std::size_t kIpv4Bytes = 4, kIpv6Bytes = 16;
inline Type typeOf(const std::string& address) { return address.size() == kIpv4Bytes ? Type::A : Type::Aaaa; }
inline bool wants(Type asked, Type has) { return asked == has || asked == Type::Any; }

// What a recursor has said about a host name outside the domain.
struct HostAddresses {
  std::vector<std::string> addresses;  // 4 or 16 bytes each, ascending
  std::uint32_t ttl = 0;
};
// By the name in lower case. Null: nothing is known.
using OutsideHosts = std::function<const HostAddresses*(const std::string& host)>;

struct Question {
  Name name;  // as it came
  Type type = Type::A;
  std::size_t enough = SIZE_MAX;  // so many answers overflow the packet: more need not be made
  OutsideHosts outside = {};      // empty: there are no recursors
};

struct Record {
  Name name;
  Type type = Type::A;
  std::string address = {};                          // A, AAAA: 4 or 16 bytes
  Name target = {};                                  // CNAME, NS, PTR, SRV; of SOA the zone itself
  std::uint16_t priority = 0, weight = 0, port = 0;  // SRV
  std::string text = {};                             // TXT, up to 255 bytes
  std::uint32_t serial = 0;                          // SOA
  std::uint32_t ttl = 0;                             // seconds
  std::vector<std::string> glue = {};                // addresses of the target, for the additional section
  discovery::Standing standing = {};

  friend bool operator==(const Record&, const Record&) = default;
};

// `answers` has a chain of aliases first. The records behind it are in a stable order that discovery::drawOrder() takes.
// Several aliases of one name are alternatives: each packet has one of them.
struct Answer {
  Code code = Code::Fine;
  std::vector<Record> answers = {}, authority = {};
};

}  // namespace clusterkit::dns
