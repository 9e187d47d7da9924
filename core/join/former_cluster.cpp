#include "join/former_cluster.hpp"

#include <chrono>
#include <variant>

#include "base/json_body.hpp"
#include "http/common/query.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr http::ClientTimeouts kMemberTimeouts{.connect = 500ms, .answer = 1s, .whole = 2s};
constexpr auto kMinTimeout = 400ms;  // This is below every timeout of PeerClient::fetchStatus().

FormerCluster askForMember(PeerReader peer, const NodeId& id, const std::string& address) try {
  const http::ClientAnswer response = peer.get("/v1/nodes/" + http::percentEncode(id), kMemberTimeouts);
  if (response.status == 404) return FormerCluster::None;
  if (response.status == 401 || response.status == 403) return FormerCluster::Found;
  if (response.status != 200) return FormerCluster::Unknown;
  return JsonBody(response.body).text("ip") == address ? FormerCluster::Found : FormerCluster::None;
} catch (const UntrustedPeer&) {
  return FormerCluster::Found;  // The status has proved the shared secret, but this route gives no proof.
} catch (const http::ClientError&) {
  return FormerCluster::Unknown;
} catch (const JsonError&) {
  return FormerCluster::Unknown;
}

}  // namespace

FormerCluster findFormerCluster(const PeerClient& peers, const std::vector<std::string>& addresses,
                                const NodeId& id, const Asker& self,
                                const std::shared_ptr<const http::AbortSwitch>& abort) {
  FormerCluster result = FormerCluster::None;
  for (const std::string& address : addresses) {
    if (address == self.address) continue;
    const auto start = std::chrono::steady_clock::now();
    const auto status = peers.fetchStatus(address, self, abort);
    const auto* seen = std::get_if<ScannedPeer>(&status);
    // A closed port and another program fail at once. A timeout may be a frozen or busy member.
    if (seen == nullptr && (std::get<PeerStatusFailure>(status).isNode ||
                            std::chrono::steady_clock::now() - start >= kMinTimeout))
      result = FormerCluster::Unknown;
    if (seen == nullptr || seen->founder) continue;
    const FormerCluster one = seen->cluster ? askForMember(peers.readerOf(address, abort), id, self.address)
                                            : FormerCluster::Unknown;
    if (one == FormerCluster::Found) return one;
    if (one == FormerCluster::Unknown) result = one;
  }
  return result;
}

}  // namespace clusterkit
