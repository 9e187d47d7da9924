// What the leader does while the cluster is below kOldestLiveLevel: it raises the level, and nothing else.
#pragma once

#include <functional>
#include <optional>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// Migration decides for one leader in one term. It never raises the level while it reaches a member that has
// not announced a version that can follow, and it does not wait for a member that it cannot reach. It is
// pure: the caller passes the time. It is not thread-safe.
class Migration {
 public:
  // A running member connects and announces itself well within this time.
  static constexpr Duration kMemberTimeout = std::chrono::seconds(5);

  // At most one member is set. With none, the leader waits.
  struct Step {
    std::optional<CommandBody> rise = {};
    // This member still runs an older version. As the leader, it can go on serving its clients.
    MemberId successor = {};
  };
  using IsReachable = std::function<bool(MemberId)>;

  Migration(MemberId leader, MonotonicTime now)
      : leader_(leader), quietSince_(now), handOverAt_(now + kMemberTimeout) {}

  Step next(const ClusterState& state, const IsReachable& isReachable, MonotonicTime now);

 private:
  MemberId leader_;
  MonotonicTime quietSince_;  // No older member has been reachable since then.
  MonotonicTime handOverAt_;
};

}  // namespace clusterkit
