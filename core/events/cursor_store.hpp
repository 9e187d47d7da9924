// Where a hook sink's cursor is kept. Everything [loop].
#pragma once

#include <optional>
#include <string>

#include "base/call_outcome.hpp"
#include "cluster/model/sink_cursor.hpp"

namespace clusterkit {

class CursorStore {
 public:
  using Loaded = UniqueFunction<void(Result<std::optional<SinkCursor>>)>;

  virtual ~CursorStore() = default;
  // Nothing when the sink has never had one.
  virtual void load(Loaded loaded) = 0;
  // One at a time. `by`: who wanted a control, as far as that is known. Ok: it survives what it is meant to survive. Conflict: somebody else has set it meanwhile.
  virtual void save(const SinkCursor& cursor, CursorChange change, const std::string& by,
                    CallHandler done) = 0;
  // What somebody else has set since this generation: another node, for a cursor that is replicated.
  virtual std::optional<SinkCursor> setByOthers(std::uint64_t /*generation*/) const { return std::nullopt; }
  // Returns true after a load() if the sink must begin with a gap, because the node has lost the former cursor.
  virtual bool owesGap() const { return false; }
  // Ends owesGap(). The next save() makes that durable.
  virtual void settleGap() {}
  // Returns the cursor with which the sink continues after a change of its scope, if any. It is not saved yet.
  virtual std::optional<SinkCursor> inherited() const { return std::nullopt; }
};

}  // namespace clusterkit
