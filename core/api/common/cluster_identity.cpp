#include "api/common/cluster_identity.hpp"

#include <algorithm>
#include <chrono>

#include "api/common/api_answers.hpp"
#include "api/common/caller_permissions.hpp"
#include "base/cluster_generation.hpp"
#include "base/text.hpp"
#include "http/common/client_headers.hpp"
#include "http/common/query.hpp"
#include "net/url.hpp"

namespace clusterkit::http {
namespace {

// A request without a rule is authorized later by its handler, so the caller's permissions decide.
bool hasWritePermission(const Call& call, const ClusterState& state) {
  if (call.rule) return call.rule->right == AccessRight::Write;
  return call.request.method != Method::get && call.request.method != Method::head &&
         (somePermission(call.by, state, AccessArea::Values, AccessRight::Write) ||
          somePermission(call.by, state, AccessArea::Services, AccessRight::Write));
}

struct ExpectedCluster {
  ClusterId id;  // This is 0 if the client expects none.
  LogIndex seen;
};

ExpectedCluster parseExpectedCluster(const Request& head) {
  const std::string* id = head.headers.find(kClusterHeader);
  if (id == nullptr) return {};
  const auto cluster = parseHex64(*id);
  if (!cluster || *cluster == 0)
    refuseRequest(std::string(kClusterHeader) + " must be a cluster id of 16 hex digits, it is " +
                  inQuotes(*id));
  const std::string* seen = head.headers.find(kSeenIndexHeader);
  if (seen == nullptr) return {ClusterId(*cluster), {}};
  const auto index = parseDecimal(*seen);
  if (!index) refuseRequest(std::string(kSeenIndexHeader) + " must be a number, it is " + inQuotes(*seen));
  return {ClusterId(*cluster), LogIndex(*index)};
}

[[noreturn]] void refuseAsWrongCluster(std::string message) {
  throw RequestError(wrongCluster(std::move(message)));
}

// The other routes stay open, because operators need them to see what is wrong.
bool servesClientData(const Route& route) {
  constexpr std::string_view kPrefixes[] = {"/v1/kv",     "/v1/watch", "/v1/sessions", "/v1/groups",
                                            "/v1/lookup", "/v1/map",   "/v1/services/"};
  return std::ranges::any_of(kPrefixes, [&](std::string_view one) { return route.pattern.starts_with(one); });
}

std::string liveMemberAddresses(const ClusterState& state) {
  std::string list;
  std::size_t count = 0;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    if (!isLive(node.status) || !isVisibleAscii(node.spec.httpAddress)) continue;
    list.append(list.empty() ? "" : ",").append(node.spec.httpAddress);
    if (++count == kMaxListedMembers) break;
  }
  return list;
}

}  // namespace

Error wrongCluster(std::string message) {
  Error error{ErrorCode::notReady, std::move(message), Applied::no};
  error.name = "wrong_cluster";
  return error;
}

void requireExpectedCluster(const Cluster& api, const Route& route, const Request& head) {
  if (api.local.lineage().secondCluster && servesClientData(route) &&
      parameterIn(head.query, "consistency") != "local")
    refuseAsWrongCluster(api.local.node().problem);
  const ExpectedCluster expected = parseExpectedCluster(head);
  if (!expected.id) return;
  const auto state = api.reader.state();
  // Such a request would wait for a leader, and the node may bootstrap another cluster meanwhile.
  if (route.method != Method::get || servesClientData(route)) requireCluster(*state);
  if (!state->exists()) return;
  const ClusterId own = state->facts->id;
  if (!sameCluster(expected.id, own))
    refuseAsWrongCluster("this node belongs to cluster " + hex64(own.value) + ", but the client expects " +
                         hex64(expected.id.value) +
                         "; if the cluster was replaced, restart the client, and update a configured id");
  if (expected.id == own || supersedes(own, expected.id)) return;
  // A later restore of an old backup can have the same or a lower generation, but its indexes jump ahead.
  if (expected.seen ? expected.seen > state->appliedIndex : supersedes(expected.id, own))
    refuseAsWrongCluster("this node belongs to " + hex64(own.value) + ", but the client expects " +
                         hex64(expected.id.value) +
                         ", a later recovery of that cluster; stop the nodes that were left behind, or else "
                         "restart the client and update a configured id");
}

bool isClientAhead(const Cluster& api, const Request& request) {
  const ExpectedCluster expected = parseExpectedCluster(request);
  if (!expected.seen) return false;
  const auto state = api.reader.state();
  return expected.seen > state->appliedIndex && state->nodes.size() == 1 && expected.id == state->facts->id;
}

bool mayReportOldCopy(const Cluster& api, const Call& call) {
  if (api.local.lineage().oldCopy != 0) return false;
  const auto state = api.reader.state();
  return state->nodes.size() == 1 && (!state->accessClosed || hasWritePermission(call, *state));
}

void addClusterHeaders(const Cluster& api, bool listsMembers, Response& response) {
  const Lineage lineage = api.local.lineage();
  const auto state = api.reader.state();
  if (!state->exists() || lineage.secondCluster || lineage.superseded) return;
  response.with(kClusterHeader, hex64(state->facts->id.value));
  if (listsMembers) response.with(kMembersHeader, liveMemberAddresses(*state));
}

}  // namespace clusterkit::http
