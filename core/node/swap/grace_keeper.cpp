#include "node/swap/grace_keeper.hpp"

namespace clusterkit {

GraceKeeper::GraceKeeper(const Settings& settings, http::ClientAccess access, std::vector<std::string> peers,
                         Log& log)
    : client_(std::move(access), settings.cluster.secrets) {
  for (const Address& seed : settings.cluster.seeds) peers.push_back(toString(seed));
  if (!peers.empty())
    thread_ = std::thread([this, node = settings.node.id, peers, &log] { run(node, peers, log); });
}

GraceKeeper::~GraceKeeper() {
  stop_.set_value();
  abort_->abort();
  if (thread_.joinable()) thread_.join();
}

void GraceKeeper::run(const NodeId& node, const std::vector<std::string>& peers, Log& log) const {
  std::size_t asked = 0, failures = 0;
  while (stopped_.wait_for(std::chrono::milliseconds(200)) != std::future_status::ready) {
    const auto refusal = client_.extendGrace(peers[asked], node, abort_);
    failures = refusal ? failures + 1 : 0;
    if (!refusal || abort_->aborted()) continue;
    asked = (asked + 1) % peers.size();
    if (failures == peers.size()) log.warn("grace_not_extended", {{"reason", *refusal}});
  }
}

}  // namespace clusterkit
