// What all parts of a running transport share. It is used on the node loop only.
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
  const std::uint64_t member, session;  // This node's id, and a random number for this start.
  CredentialWatch credentials;
  Upcalls upcalls;
  Refusals refusals;
  Poller poller;
  // The buffer for one read. It is shared, so that an idle connection needs none.
  std::string room = std::string(tls::Stream::kRoom, '\0');
};

inline std::uint64_t randomNumber(const Host& host) {
  std::uint64_t number = 0;
  host.random(&number, sizeof number);
  return number;
}

}  // namespace clusterkit::tls_transport
