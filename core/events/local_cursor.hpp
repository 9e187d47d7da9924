// A cursor of this node alone, kept in its store beside the log: durable when saved.
#pragma once

#include <string>

#include "base/lifetime.hpp"
#include "events/cursor_store.hpp"
#include "host/ports/store_port.hpp"

namespace clusterkit {

// This says why a sink may have no cursor. After an automatic rejoin, the cursor is in the former store.
enum class MissingCursor : std::uint8_t { NewSink, Lost };

class LocalCursor final : public CursorStore {
 public:
  // `sink` is the name of its section; `store` outlives this object.
  LocalCursor(StorePort& store, const std::string& sink, MissingCursor missing = MissingCursor::NewSink);

  void load(Loaded loaded) override;
  void save(const SinkCursor& cursor, CursorChange change, const std::string& by, CallHandler done) override;
  bool owesGap() const override { return owesGap_; }
  void settleGap() override { owesGap_ = false; }

 private:
  Result<std::optional<SinkCursor>> decode(const std::optional<std::string>& text);

  StorePort& store_;
  const std::string name_;
  const MissingCursor missing_;
  bool owesGap_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
