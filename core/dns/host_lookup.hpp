// One exchange with a recursor about one host: a question for A and one for AAAA. Pure, but for the library that is loaded.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "dns/record.hpp"

namespace clusterkit::dns {

class HostLookup {
 public:
  static constexpr std::size_t kMaxAddresses = 32;  // of each family

  HostLookup(Name host, std::uint64_t random);

  std::array<std::string, 2> questions() const;
  void take(std::string_view packet);  // passes over what answers none of the questions

  bool ended() const { return parts_[0].ended && parts_[1].ended; }
  // Why a question has no usable response; empty: both have one.
  std::string problem() const;
  const HostAddresses& found() const { return found_; }  // so far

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
