// GET /v1/check: what `clusterkit check` finds, as this node sees the cluster.
#include <chrono>

#include "api/explain/routes.hpp"
#include "diagnosis/report.hpp"
#include "http/common/errors.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

// The caller's read permissions other than that for nodes.
struct CheckRights {
  bool sinkErrors = false, groups = false;
};

Response checkResponse(const CheckRound& round, CheckRights rights) {
  diagnosis::ClusterResponse cluster = round.cluster;
  if (!rights.sinkErrors)
    for (diagnosis::NodeResponse& node : cluster.nodes) {
      for (diagnosis::SinkAnswer& sink : node.sinks) sink.lastError.clear();
      if (node.copyHook) node.copyHook->lastError.clear();
    }
  std::vector<diagnosis::Subject> subjects = diagnosis::diagnose(cluster);
  if (auto groups = round.groups) {
    if (!rights.groups && !groups->findings.empty())
      groups->findings = {
          "some partitions have no worker: this token lacks the permission groups=read, which would show "
          "why"};
    subjects.push_back(diagnosis::groupsOf(*std::move(groups), cluster));
  }
  const auto age = std::chrono::steady_clock::now() - round.begunAt;
  JsonText json;
  diagnosis::writeSubjects(json.beginObject(), subjects);
  json.key("age_ms").integer(std::chrono::duration_cast<std::chrono::milliseconds>(age).count());
  diagnosis::writeNodeResponses(json, cluster);
  return jsonResponse(json.endObject().take());
}

bool mayAlsoRead(const AccessGate& gate, const Request& request, RequiredAccess need) {
  try {
    gate.check({Method::get, request.path, std::move(need), 0, {}}, request);
    return true;
  } catch (const RequestError& refused) {
    if (refused.error().code != ErrorCode::forbidden) throw;
    return false;
  }
}

}  // namespace

void addCheckRoutes(Router& router, const AccessGate& gate, const std::shared_ptr<Inquiries>& inquiries) {
  const auto check = [&gate, inquiries](Call& call) {
    const Query none(call.request.query, {});
    const CheckRights rights{mayAlsoRead(gate, call.request, RequiredAccess::read(AccessArea::Admin)),
                             mayAlsoRead(gate, call.request, RequiredAccess::readGroups())};
    inquiries->check(call.responder,
                     [rights](const CheckRound& round) { return checkResponse(round, rights); });
  };
  router.add({Method::get, "/v1/check", RequiredAccess::read(AccessArea::Nodes), 0, check});
}

}  // namespace clusterkit::http
