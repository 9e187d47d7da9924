#include "events/cursors/scoped_cursor.hpp"

#include <utility>

namespace clusterkit {

ScopedCursor::ScopedCursor(EventLoop& loop, Coordinator& coordinator, StorePort& store,
                           const SinkRules& rules, NodeStart start)
    : coordinator_(coordinator),
      sink_(rules.name),
      ofLeader_(rules.scope == SinkScope::Leader),
      newNode_(start == NodeStart::First && rules.start != SinkStart::Next),
      local_(store, rules.name),
      shared_(loop, coordinator, rules.name) {}

void ScopedCursor::load(Loaded loaded) {
  if (!ofLeader_) return local_.load(std::move(loaded));
  if (replicated() != nullptr) return shared_.load(std::move(loaded));
  local_.load([this, alive = lifetime_.watch(),
               loaded = std::move(loaded)](Result<std::optional<SinkCursor>> former) mutable {
    if (alive.expired()) return loaded(Failure{Status::Unavailable, "the sink has stopped"});
    if (!former) return loaded(std::move(former));
    formerLocal_ = former.value();
    shared_.load(std::move(loaded));
  });
}

void ScopedCursor::save(const SinkCursor& cursor, CursorChange change, const std::string& by,
                        CallHandler done) {
  if (ofLeader_) return shared_.save(cursor, change, by, std::move(done));
  local_.save(cursor, change, by, std::move(done));
}

std::optional<SinkCursor> ScopedCursor::setByOthers(std::uint64_t generation) const {
  return ofLeader_ ? shared_.setByOthers(generation) : std::nullopt;
}

std::optional<SinkCursor> ScopedCursor::inherited() const {
  if (!ofLeader_) return replicated() != nullptr && !newNode_ ? std::optional(*replicated()) : std::nullopt;
  // The cluster refuses a cursor beyond its newest event, which a recovery can leave behind.
  return formerLocal_ && formerLocal_->delivered < coordinator_.current().nextEvent ? formerLocal_
                                                                                    : std::nullopt;
}

}  // namespace clusterkit
