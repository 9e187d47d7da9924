#include "api/common/stalled_node.hpp"

#include "api/common/api_answers.hpp"

namespace clusterkit::http {

void requireNotStalled(const Cluster& api) {
  if (!api.local.isStalled()) return;
  const std::string why = stallText(*api.reader.state(), *api.reader.membership(), api.local.node());
  if (why.empty()) return;  // it has recovered in between
  throw RequestError(ErrorCode::noLeader, "this node is stalled: " + why + "; try another node");
}

void requireNotCutOff(const Cluster& api) {
  if (api.local.isStalled() && api.local.node().stall.value_or(Stall()).reads) requireNotStalled(api);
}

}  // namespace clusterkit::http
