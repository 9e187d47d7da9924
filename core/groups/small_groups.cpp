#include "groups/small_groups.hpp"

#include <algorithm>

#include "placement/partition_hash.hpp"

namespace clusterkit {
namespace {

constexpr std::uint32_t kMaxSmallGroup = 8;

bool isSmall(const Group& group) { return group.partitions <= std::max(kMaxSmallGroup, group.workers); }

}  // namespace

// Generated ids differ between groups, but begin with the host name. The hash keeps the first host from
// getting everything.
void SmallGroups::inform(const Group& group, GroupView& view) {
  forget(group.name);
  if (!isSmall(group)) return;
  std::vector<ShareProblem::Worker>& workers = view.problem().workers;
  for (std::size_t w = 0; w < workers.size(); ++w) {
    if (const auto known = totals_.find(view.idOf(w)); known != totals_.end())
      workers[w].elsewhere = known->second;
    if (group.partitions < workers.size()) workers[w].lot = partitionHash(group.name + '/' + view.idOf(w));
  }
}

void SmallGroups::record(const Group& group, const GroupView& view) {
  if (!isSmall(group)) return;
  for (const ShareProblem::Partition& one : view.problem().partitions) {
    if (one.worker == kNoWorker) continue;
    ++byGroup_[group.name][view.idOf(one.worker)];
    ++totals_[view.idOf(one.worker)];
  }
}

void SmallGroups::forget(const std::string& group) {
  const auto known = byGroup_.find(group);
  if (known == byGroup_.end()) return;
  for (const auto& [id, count] : known->second)
    if ((totals_[id] -= count) == 0) totals_.erase(id);
  byGroup_.erase(known);
}

}  // namespace clusterkit
