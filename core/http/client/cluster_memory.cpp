#include "http/client/cluster_memory.hpp"

#include <algorithm>
#include <stdexcept>

#include "base/cluster_generation.hpp"
#include "base/text.hpp"
#include "http/common/client_headers.hpp"
#include "os/fork.hpp"

namespace clusterkit::http {
namespace {

constexpr const char* kAnyCluster = "any";
// Replaced members never respond again, so the oldest entry is dropped beyond this.
constexpr std::size_t kMaxSilentNodes = 256;

// An address with a scheme is left out, because it could turn TLS off.
std::vector<std::string> parseMemberList(const std::string& list) {
  std::vector<std::string> members = splitTrimmed(list, ',');
  std::erase_if(members,
                [](const std::string& one) { return one.find('/') != std::string::npos || !isAddress(one); });
  members.resize(std::min(members.size(), kMaxListedMembers));
  return members;
}

}  // namespace

class ClusterMemory::Locked {
 public:
  explicit Locked(std::mutex& mutex) : lock_(mutex) {}

 private:
  ForkGuard noFork_;
  std::lock_guard<std::mutex> lock_;
};

ClusterMemory::ClusterMemory(const std::string& clusterId)
    : acceptsAny_(clusterId == kAnyCluster), id_(parseHex64(clusterId).value_or(0)) {
  if (!clusterId.empty() && !acceptsAny_ && (!id_ || clusterId.size() != 16))
    throw std::invalid_argument("cluster id " + inQuotes(clusterId) +
                                ": expected the 16 hex digits that clusterkit status shows, or 'any'");
}

void ClusterMemory::followMembers() {
  const Locked locked(mutex_);
  followsMembers_ = true;
}

void ClusterMemory::addHeaders(std::vector<Header>& request) const {
  const Locked locked(mutex_);
  if (id_) request.push_back({kClusterHeader, hex64(id_.value)});
  if (highest_) request.push_back({kSeenIndexHeader, std::to_string(highest_.value)});
  if (followsMembers_) request.push_back({kMembersHeader, "true"});
}

void ClusterMemory::recordResponse(const std::string& address, const ClientAnswer& response) {
  const Locked locked(mutex_);
  silent_.erase(address);
  // Any other refusal may come from a cluster that the client has no business with.
  if (response.status >= 400 && response.status != 404 && response.status != 409) return;
  const LogIndex index(response.number(kIndexHeader).value_or(0));
  const std::string* cluster = response.headers.find(kClusterHeader);
  if (!index || (cluster != nullptr && !adopt(ClusterId(parseHex64(*cluster).value_or(0)), index))) return;
  last_ = index;
  lastAt_ = std::chrono::steady_clock::now();
  if (const std::string* list = followsMembers_ ? response.headers.find(kMembersHeader) : nullptr)
    members_ = parseMemberList(*list);
}

// Returns false for another cluster, and for a late response of an earlier generation.
bool ClusterMemory::adopt(ClusterId cluster, LogIndex index) {
  if (acceptsAny_) return true;
  if (!cluster || (id_ && !sameCluster(cluster, id_)) ||
      (cluster != id_ && !supersedes(cluster, id_) && index < highest_))
    return false;
  highest_ = cluster == id_ ? std::max(highest_, index) : index;
  id_ = cluster;
  return true;
}

void ClusterMemory::recordSilence(const std::string& address) {
  const Locked locked(mutex_);
  silent_[address] = std::chrono::steady_clock::now();
  const auto earlier = [](const auto& a, const auto& b) { return a.second < b.second; };
  if (silent_.size() > kMaxSilentNodes)
    silent_.erase(std::min_element(silent_.begin(), silent_.end(), earlier));
}

void ClusterMemory::recordTls(const std::string& address) {
  const Locked locked(mutex_);
  withTls_.insert(address);
}

bool ClusterMemory::hasUsedTls(const std::string& address) const {
  const Locked locked(mutex_);
  return withTls_.contains(address);
}

std::string ClusterMemory::id() const {
  if (acceptsAny_) return kAnyCluster;
  const Locked locked(mutex_);
  return id_ ? hex64(id_.value) : "";
}

std::vector<std::string> ClusterMemory::members() const {
  const Locked locked(mutex_);
  return members_;
}

std::optional<MonotonicTime> ClusterMemory::silentAt(const std::string& address) const {
  const Locked locked(mutex_);
  const auto found = silent_.find(address);
  return found != silent_.end() ? std::optional(found->second) : std::nullopt;
}

std::optional<LogIndex> ClusterMemory::recentIndex(Duration maxAge) const {
  const Locked locked(mutex_);
  if (!last_ || std::chrono::steady_clock::now() - lastAt_ >= maxAge) return std::nullopt;
  return last_;
}

std::shared_ptr<const ClientAccess> withMemory(const std::shared_ptr<const ClientAccess>& access,
                                               const std::string& clusterId) {
  auto copy = std::make_shared<ClientAccess>(access ? *access : ClientAccess());
  copy->memory = std::make_shared<ClusterMemory>(clusterId);
  return copy;
}

}  // namespace clusterkit::http
