// One exchange with a recursor about one host: a query for A records and a query for AAAA records.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "dns/record.hpp"

namespace clusterkit::dns {

// HostLookup builds the queries and parses the responses with ldns. The caller does the I/O.
class HostLookup {
 public:
  static constexpr std::size_t kMaxAddresses = 32;  // The limit applies to each address family.

  // `random` provides the ids of the two queries.
  HostLookup(Name host, std::uint64_t random);

  std::array<std::string, 2> questions() const;
  void take(std::string_view packet);  // Consumes a response. Ignores a packet that matches neither query.

  bool ended() const { return parts_[0].ended && parts_[1].ended; }
  // Returns why a query has no usable response, or an empty string if both have one.
  std::string problem() const;
  const HostAddresses& found() const { return found_; }  // Returns the addresses received so far.

 private:
  struct Part {
    std::uint16_t id;
    Type type;
    bool ended = false;
    std::string problem = "no response in time";
  };

  Name host_;
  std::array<Part, 2> parts_;
  HostAddresses found_{{}, UINT32_MAX};
};

}  // namespace clusterkit::dns
