#include "cli/run/session_options.hpp"

#include <unistd.h>

#include "base/units.hpp"
#include "http/client/cluster_memory.hpp"

namespace clusterkit::cli {

Duration parseSessionTtl(const Arguments& arguments) {
  const Duration ttl = parseTime(arguments, "--ttl", std::chrono::seconds(15));
  if (ttl < std::chrono::seconds(1) || ttl > std::chrono::hours(48))
    throw UsageError("--ttl '" + formatDuration(ttl) + "': expected 1s to 48h");
  return ttl;
}

ClientOptions optionsOf(const http::ClientAccess* access, const KnownNodes& nodes) {
  if (access == nullptr) return {};
  return {.token = access->token,
          .tokenFile = access->tokenFile,
          .authorities = access->authorities,
          .certificate = access->certificate,
          .key = access->key,
          .clusterId = access->memory->id(),
          .followMembers = mayFollowMembers(*access, nodes)};
}

std::string holderName() {
  char host[256] = "";
  ::gethostname(host, sizeof host - 1);
  return std::string(host) + ", process " + std::to_string(::getpid());
}

}  // namespace clusterkit::cli
