// Read access to this node's copy of the replicated state.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "base/published.hpp"
#include "cluster/codec/event_lines.hpp"
#include "cluster/model/state.hpp"
#include "cluster/replication/membership.hpp"

namespace clusterkit {
class ValueHistory;
}

namespace clusterkit::facade {

// StateReader may be called on any thread, and no call blocks.
class StateReader {
 public:
  virtual ~StateReader() = default;

  // Returns the newest published state. Hold the result only while handling one request.
  virtual Published<ClusterState>::Reading state() const = 0;
  virtual std::shared_ptr<const Membership> membership() const = 0;  // The result is never null.
  // Returns stateHash() of the state right after `index`, or nullopt if the node does not keep that hash.
  virtual std::optional<std::uint64_t> stateHashAt(LogIndex index) const = 0;

  // Returns the cache of events as JSON lines, in which each event is encoded once for all senders.
  virtual EventLines& eventLines() = 0;
  // Returns the latest changes of values. The changes of a publication are in it before the listener of
  // onChanges() is called.
  virtual ValueHistory& valueHistory() = 0;
  // Sets the listener of `owner`, and replaces its previous one. Listeners are called on the publishing
  // thread after every publication and before the next, when roles change, and when the node stalls. They may
  // miss publications from before this call.
  virtual void onChanges(const void* owner, std::function<void()> notice) = 0;
};

}  // namespace clusterkit::facade
