// A question of DNS and its answer, as values. Numbers are those of the protocol.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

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
  Refused = 5
};

struct Question {
  Name name;  // as it came
  Type type = Type::A;
  std::size_t enough = SIZE_MAX;  // so many answers overflow the packet: more need not be made
};

struct Record {
  Name name;
  Type type = Type::A;
  std::string address = {};                          // A, AAAA: 4 or 16 bytes
  Name target = {};                                  // CNAME, NS, PTR, SRV; of SOA the zone itself
  std::uint16_t priority = 0, weight = 0, port = 0;  // SRV
  std::string text = {};                             // TXT, up to 255 bytes
  std::uint32_t serial = 0;                          // SOA

  friend bool operator==(const Record&, const Record&) = default;
};

struct Answer {
  Code code = Code::Fine;
  std::vector<Record> answers, authority;
  std::vector<Record> additional;  // addresses of the answers' targets, in their order; one at most for each
};

}  // namespace clusterkit::dns
