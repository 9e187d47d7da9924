#include "join/refused_nodes.hpp"

#include "join/peer_status.hpp"

namespace clusterkit {

void RefusedNodes::note(const http::Request& request, const std::string& reason, MonotonicTime now) {
  const std::string* header = request.headers.find(http::kAskerHeader);
  const auto asker = header != nullptr ? parseAsker(*header) : std::nullopt;
  const std::string address = asker ? asker->address : request.remoteAddress;
  if (isNews(address + " " + reason, now))
    log_.warn("node_refused", {{"address", address}, {"reason", reason}, {"effect", "it cannot join"}});
}

bool RefusedNodes::isNews(const std::string& line, MonotonicTime now) {
  const std::lock_guard lock(mutex_);
  std::erase_if(loggedAt_, [now](const auto& entry) { return entry.second + kRemembered <= now; });
  return loggedAt_.size() < kMaxRefused && loggedAt_.emplace(line, now).second;
}

}  // namespace clusterkit
