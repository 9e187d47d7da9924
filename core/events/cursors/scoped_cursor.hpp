// Lets a sink continue where it was when its scope has changed.
#pragma once

#include "base/lifetime.hpp"
#include "events/local_cursor.hpp"
#include "events/replicated_cursor.hpp"
#include "events/sink_rules.hpp"

namespace clusterkit {

enum class NodeStart : std::uint8_t { First, Later };  // This refers to the data directory.

// ScopedCursor keeps the cursor in the node's store or in the replicated state, as the sink's scope demands,
// and offers the cursor of the other scope as the inherited one. Any thread may create it; use it on the node
// loop. The references must outlive it. load() fails if a cursor that it needs cannot be read.
class ScopedCursor final : public CursorStore {
 public:
  ScopedCursor(EventLoop& loop, Coordinator& coordinator, StorePort& store, const SinkRules& rules,
               NodeStart start);

  void load(Loaded loaded) override;
  void save(const SinkCursor& cursor, CursorChange change, const std::string& by, CallHandler done) override;
  std::optional<SinkCursor> setByOthers(std::uint64_t generation) const override;
  // With scope = leader, this has a result only after a load().
  std::optional<SinkCursor> inherited() const override;

 private:
  const SinkCursor* replicated() const { return coordinator_.current().sinkCursors.find(sink_); }

  Coordinator& coordinator_;
  const std::string sink_;
  const bool ofLeader_;
  const bool newNode_;  // The sink has come with the node's first start, so it had no other scope here.
  LocalCursor local_;
  ReplicatedCursor shared_;
  std::optional<SinkCursor> formerLocal_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
