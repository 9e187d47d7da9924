// Lets a sink continue where it was when its scope has changed.
#pragma once

#include "base/lifetime.hpp"
#include "events/local_cursor.hpp"
#include "events/replicated_cursor.hpp"
#include "events/sink_rules.hpp"

namespace clusterkit {

// Returns the name under which a sink's baseline is stored like a local cursor.
inline std::string baselineOf(const std::string& sink) { return sink + ".baseline"; }

// ScopedCursor keeps the cursor in the node's store or in the replicated state, as the sink's scope demands.
// If the stored roster lists the sink with the other scope, the sink inherits the later of the two
// cursors. Any thread may create it; use it on the node loop. The references must outlive it. load() fails
// if a value that it needs cannot be read.
//
// The later pause or resume applies. The generations of the two cursors are unrelated, so each operator's
// change of the local cursor also stores the replicated cursor of that moment, as its baseline. The local
// change is the later one while the replicated cursor has the baseline's generation and state.
class ScopedCursor final : public CursorStore {
 public:
  ScopedCursor(EventLoop& loop, Coordinator& coordinator, StorePort& store, const SinkRules& rules,
               MissingCursor missing);

  void load(Loaded loaded) override;
  void save(const SinkCursor& cursor, CursorChange change, const std::string& by, CallHandler done) override;
  std::optional<SinkCursor> setByOthers(std::uint64_t generation) const override;
  bool owesGap() const override { return !hasLeaderScope_ && local_.owesGap() && !scopeChanged_; }
  void settleGap() override { local_.settleGap(); }
  // This has a result only after a load().
  std::optional<SinkCursor> inherited() const override;

 private:
  void loadCursors(Loaded loaded);
  void loadBaseline(Loaded loaded);
  bool inheritsPause(const SinkCursor& local, const SinkCursor& shared) const;
  const SinkCursor* replicated() const { return coordinator_.current().sinkCursors.find(sink_); }

  Coordinator& coordinator_;
  StorePort& store_;
  const std::string sink_;
  const bool hasLeaderScope_;
  bool rosterRead_ = false, scopeChanged_ = false;
  LocalCursor local_, storedBaseline_;
  ReplicatedCursor shared_;
  std::optional<SinkCursor> formerLocal_, baseline_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
