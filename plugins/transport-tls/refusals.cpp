#include "refusals.hpp"

#include <bit>
#include <clusterkit/types.hpp>

namespace clusterkit::tls_transport {
namespace {

const char* metricOf(Refusal refusal) {
  switch (refusal) {
    case Refusal::Unauthorized: return "unauthorized_total";
    case Refusal::Crowded: return "evicted_total";
    case Refusal::Oversized: return "malformed_total";
    case Refusal::Early:
    case Refusal::Stranger:
    case Refusal::Impostor: break;
  }
  return "stranger_total";
}

}  // namespace

void Refusals::note(Refusal refusal, std::uint64_t claimedMember, const std::string& why) {
  host_.count(metricOf(refusal));
  const std::uint64_t times = ++counts_[static_cast<std::size_t>(refusal)];
  if (!std::has_single_bit(times)) return;
  const bool expected = refusal == Refusal::Early;
  host_.log(expected ? CK_LOG_DEBUG : CK_LOG_WARN, expected ? "transport_early" : "transport_refused",
            {{"why", why}, {"claimed_member", hex64(claimedMember)}, {"times", times}});
}

}  // namespace clusterkit::tls_transport
