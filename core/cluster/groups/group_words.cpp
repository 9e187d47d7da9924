// The names of the enum values in the commands and in the event.
#include "cluster/groups/group_change.hpp"
#include "cluster/groups/group_commands.hpp"

namespace clusterkit {

std::string_view toString(ControlWorker::Action action) {
  switch (action) {
    case ControlWorker::Action::Drain: return "drain";
    case ControlWorker::Action::Undrain: return "undrain";
    case ControlWorker::Action::Evict: return "evict";
  }
  return {};
}

std::string_view toString(WorkerEnd reason) {
  switch (reason) {
    case WorkerEnd::Left: return "left";
    case WorkerEnd::Expired: return "expired";
    case WorkerEnd::Evicted: return "evicted";
    case WorkerEnd::GraceOver: return "grace_over";
    case WorkerEnd::Restored: return "restored";
  }
  return {};
}

std::string_view toString(GroupChange::Kind kind) {
  switch (kind) {
    case GroupChange::Kind::Created: return "created";
    case GroupChange::Kind::Changed: return "changed";
    case GroupChange::Kind::Deleted: return "deleted";
    case GroupChange::Kind::WorkerJoined: return "worker_joined";
    case GroupChange::Kind::WorkerChanged: return "worker_changed";
    case GroupChange::Kind::WorkerLeft: return "worker_left";
    case GroupChange::Kind::GrantsChanged: return "grants_changed";
    case GroupChange::Kind::PartitionFailed: return "partition_failed";
  }
  return {};
}

}  // namespace clusterkit
