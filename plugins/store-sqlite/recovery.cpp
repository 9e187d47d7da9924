#include "recovery.hpp"

#include <algorithm>

namespace clusterkit::sqlite {

namespace {

// Whatever changes term, vote, commit or a named value writes the control row, or a frame of the log's
// files, and the mark has them too: what is no newer than the mark and differs from it is not the last that
// was written. One lost page is enough, for appends alone do not write it again.
bool controlIsStale(const Evidence& e) {
  if (!e.mark) return false;
  const ck_hard_state& marked = e.mark->hard;
  const ck_hard_state& found = e.control.hard;
  const bool otherHard =
      found.term != marked.term || found.voted_for != marked.voted_for || found.commit != marked.commit;
  return (otherHard && e.hardStep <= e.mark->step) ||
         (e.control.metaSum != e.mark->metaSum && e.control.step <= e.mark->step);
}

std::string whatIsMissing(const Evidence& e, std::uint64_t foundStep, LogShape::Position end) {
  const auto text = [](std::uint64_t n) { return std::to_string(n); };
  if (e.snapshotLost) return "the newest snapshot is damaged or missing";
  if (e.damagedFrom != 0) return "log entry " + text(e.damagedFrom) + " is damaged or missing";
  if (!e.mark) return "the high-water mark is damaged or missing, so nobody knows what was acknowledged";
  if (foundStep < e.mark->step)
    return "the database ends at transaction " + text(foundStep) + ", acknowledged was " + text(e.mark->step);
  if (controlIsStale(e)) return "term and vote are older than those that were acknowledged";
  if (foundStep == e.mark->step && end != LogShape::Position{e.mark->index, e.mark->term})
    return "the log ends at " + text(end.index) + ", acknowledged was " + text(e.mark->index);
  if (end.index < e.control.lastIndex)
    return "the log ends at " + text(end.index) + ", written was " + text(e.control.lastIndex);
  if (end.index < e.control.repairIndex)
    return "the repair up to index " + text(e.control.repairIndex) + " has not finished";
  return "";
}

}  // namespace

Verdict judge(const Evidence& e) {
  Verdict v;
  const std::uint64_t foundStep = std::max(e.control.step, e.lastStep);
  const LogShape::Position end = e.shape.end();
  v.endsBeforeMark = e.mark && foundStep < e.mark->step;
  const bool behindMark = e.mark && (v.endsBeforeMark || controlIsStale(e));
  const bool beforeMark =
      e.mark && foundStep <= e.mark->step;  // later truncations cannot explain a shorter log

  v.hard = behindMark ? e.mark->hard : e.control.hard;
  // Of the log that is here only the commit index beside it tells: what is lost may have replaced its end.
  if (behindMark) v.hard.commit = std::min(v.hard.commit, e.control.hard.commit);
  if (e.commitOfLog) v.hard.commit = std::min(v.hard.commit, *e.commitOfLog);
  v.step = std::max({foundStep, e.highestStep, e.mark ? e.mark->step : 0});
  v.missing = whatIsMissing(e, foundStep, end);
  v.highWater = end.index;
  if (behindMark && e.mark->metaSum != e.control.metaSum)
    v.refusal = "named values that were acknowledged are missing, and no other member holds them";
  if (!v.repairing()) return v;

  // Past the present end, because what stands there may be older than what was acknowledged: only a new entry
  // from a leader proves that this log is the leader's.
  v.highWater = std::max({end.index + 1, e.control.lastIndex, e.control.snapshotIndex, e.control.repairIndex,
                          e.highestSeen, beforeMark ? e.mark->index : 0});
  // A commit index beyond the log would look like a broken invariant to the consensus.
  v.hard.commit = std::min(v.hard.commit, end.index);
  return v;
}

}  // namespace clusterkit::sqlite
