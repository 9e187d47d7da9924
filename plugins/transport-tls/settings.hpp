// The validated [transport] section, which the transport's constructor reads once.
#pragma once

#include <array>
#include <clusterkit/transport.hpp>
#include <cstdint>
#include <string>

#include "net/address.hpp"
#include "tls/context.hpp"

namespace clusterkit::tls_transport {

// All times are in nanoseconds, like Host::now().
inline constexpr std::uint64_t kMillisecond = 1'000'000, kSecond = 1000 * kMillisecond;

struct Settings {
  Address listen;
  std::string advertise;  // As configured. If empty, the listen address is advertised.
  tls::Files files;
  std::uint64_t maxMessage = 0;
  std::array<std::uint64_t, CK_LANE_COUNT> queueBytes{};  // The queue limit of each lane, per peer.
  std::uint64_t heartbeat = 0;
};

extern const ck_option options[];

// Parses and validates the options. Throws Error(CK_INVALID), which names the option.
Settings readSettings(const Config& config);

}  // namespace clusterkit::tls_transport
