// The checked [transport] section, read once in the constructor.
#pragma once

#include <array>
#include <clusterkit/transport.hpp>
#include <cstdint>
#include <string>

#include "net/address.hpp"
#include "tls/context.hpp"

namespace clusterkit::tls_transport {

// On the clock of Host::now.
inline constexpr std::uint64_t kMillisecond = 1'000'000, kSecond = 1000 * kMillisecond;

struct Settings {
  Address listen;
  std::string advertise;  // as written; empty: where the node listens
  tls::Files files;
  std::uint64_t maxMessage = 0;
  std::array<std::uint64_t, CK_LANE_COUNT> queueBytes{};  // waiting per peer and lane
  std::uint64_t heartbeat = 0;
};

extern const ck_option options[];

// Throws Error(CK_INVALID) that names the option.
Settings readSettings(const Config& config);

}  // namespace clusterkit::tls_transport
