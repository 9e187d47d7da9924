// The replicated state as this node has it. [any], and no call blocks.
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

class StateReader {
 public:
  virtual ~StateReader() = default;

  // The newest published state; held only while one request is looked at.
  virtual Published<ClusterState>::Reading state() const = 0;
  virtual std::shared_ptr<const Membership> membership() const = 0;  // never null
  // stateHash() of the state right after this index; nothing when it is not kept (any more).
  virtual std::optional<std::uint64_t> stateHashAt(LogIndex index) const = 0;

  // Events as lines of JSON, each written once for all who send it.
  virtual EventLines& eventLines() = 0;
  // The latest changes of values. It has those of a publication before onEvents() tells of them.
  virtual ValueHistory& valueHistory() = 0;
  // `notice` is called, on any thread, after every publication that brought events, and when the node stalls. Replaces
  // the one before; publications before this call may go unnoticed.
  virtual void onEvents(std::function<void()> notice) = 0;
  // Likewise after every publication.
  virtual void onChanges(std::function<void()> notice) = 0;
};

}  // namespace clusterkit::facade
