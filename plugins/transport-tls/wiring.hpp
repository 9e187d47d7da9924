// What all parts of a running transport share. Everything [loop].
#pragma once

#include <cstdint>
#include <string>

#include "credentials.hpp"
#include "poller.hpp"
#include "refusals.hpp"
#include "settings.hpp"
#include "statistics.hpp"
#include "upcalls.hpp"

namespace clusterkit::tls_transport {

struct Wiring {
  const Host host;
  const Settings& settings;
  Statistics& statistics;
  const std::uint64_t member, session;
  CredentialWatch credentials;
  Upcalls upcalls;
  Refusals refusals;
  Poller poller;
  std::string room =
      std::string(tls::Stream::kRoom, '\0');  // for one read: a waiting connection has no buffer
};

inline std::uint64_t randomNumber(const Host& host) {
  std::uint64_t number = 0;
  host.random(&number, sizeof number);
  return number;
}

}  // namespace clusterkit::tls_transport
