// The driver's log events and counters.
#include <array>
#include <utility>

#include "driver.hpp"

namespace clusterkit::raft {

void Driver::countDropped() {
  static constexpr std::array<std::pair<const char*, std::uint64_t Counters::*>, 6> names{{
      {"raft_messages_of_other_clusters", &Counters::otherCluster},
      {"raft_messages_misaddressed", &Counters::wrongAddress},
      {"raft_messages_of_strangers", &Counters::unknownMember},
      {"raft_messages_of_removed_members", &Counters::removedMember},
      {"raft_messages_of_old_terms", &Counters::staleTerm},
      {"raft_messages_impossible", &Counters::impossible},
  }};
  for (const auto& [name, counter] : names)
    if (const std::uint64_t more = raft_->counters().*counter - counted_.*counter; more > 0)
      host_.count(name, static_cast<double>(more));
  counted_ = raft_->counters();
}

void Driver::sound(Alarm alarm) {
  switch (alarm) {
    case Alarm::LogLostTail:
      host_.log(
          CK_LOG_ERROR, "log_lost_tail",
          {{"effect",
            "acknowledged entries are missing; neither votes nor leads until the leader has repaired it"}});
      break;
    case Alarm::MadeWhole: host_.log(CK_LOG_INFO, "log_made_whole"); break;
    case Alarm::StoreFull:
      host_.log(CK_LOG_ERROR, "disk_full", {{"effect", "writes are refused; leadership is handed over"}});
      break;
    case Alarm::StoreStalled:
      host_.log(CK_LOG_ERROR, "disk_stalled",
                {{"effect",
                  "the disk hangs or is much slower than those of a majority; leadership is transferred"}});
      break;
    case Alarm::AppendsLost:
      host_.log(CK_LOG_ERROR, "appends_lost",
                {{"effect",
                  "log entries do not reach the other voters; leadership is transferred. "
                  "Check this node's network for packet loss, and its MTU"}});
      break;
    case Alarm::LogFull:
      host_.log(CK_LOG_ERROR, "log_full",
                {{"effect",
                  "no snapshot succeeds, so the log cannot be cut; writes are refused, leadership is handed "
                  "over"}});
      break;
    case Alarm::QuorumLost:
      host_.log(CK_LOG_WARN, "quorum_lost",
                {{"effect", "stepped down; writes are refused until a majority responds"}});
      break;
    case Alarm::SnapshotRefused:
      host_.log(CK_LOG_ERROR, "snapshot_refused",
                {{"effect",
                  "a member got this node's complete snapshot and refused it; a newer one is written. When "
                  "this comes again, look at the disks of both"}});
      break;
    case Alarm::SnapshotUnreadable:
      host_.log(CK_LOG_ERROR, "snapshot_unreadable",
                {{"effect",
                  "a member needs this node's snapshot, and it cannot be read; a newer one is written. When "
                  "this comes again, look at this node's disk"}});
      break;
    case Alarm::RemovedFromCluster:
      host_.log(CK_LOG_WARN, "removed_from_cluster", {{"effect", "this node takes no part any more"}});
      break;
  }
}

}  // namespace clusterkit::raft
