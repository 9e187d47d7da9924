#include "events/cursors/scoped_cursor.hpp"

#include <utility>

#include "events/cursors/sink_roster.hpp"

namespace clusterkit {

ScopedCursor::ScopedCursor(EventLoop& loop, Coordinator& coordinator, StorePort& store,
                           const SinkRules& rules)
    : coordinator_(coordinator),
      store_(store),
      sink_(rules.name),
      hasLeaderScope_(rules.scope == SinkScope::Leader),
      local_(store, rules.name),
      shared_(loop, coordinator, rules.name) {}

void ScopedCursor::load(Loaded loaded) {
  if (hasLeaderScope_ && replicated() != nullptr) return shared_.load(std::move(loaded));
  store_.getMeta(kSinkRosterName, [this, alive = lifetime_.watch(), loaded = std::move(loaded)](
                                      Result<std::optional<std::string>> roster) mutable {
    if (alive.expired()) return loaded(Failure{Status::Unavailable, "the sink has stopped"});
    if (!roster) return loaded(roster.failure());
    scopeChanged_ = rosterLists(roster.value().value_or(""), sink_,
                                hasLeaderScope_ ? SinkScope::Every : SinkScope::Leader);
    loadCursors(std::move(loaded));
  });
}

void ScopedCursor::loadCursors(Loaded loaded) {
  if (!hasLeaderScope_) return local_.load(std::move(loaded));
  if (!scopeChanged_) return shared_.load(std::move(loaded));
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
  if (hasLeaderScope_) return shared_.save(cursor, change, by, std::move(done));
  local_.save(cursor, change, by, std::move(done));
}

std::optional<SinkCursor> ScopedCursor::setByOthers(std::uint64_t generation) const {
  return hasLeaderScope_ ? shared_.setByOthers(generation) : std::nullopt;
}

std::optional<SinkCursor> ScopedCursor::inherited() const {
  if (!scopeChanged_) return std::nullopt;
  if (!hasLeaderScope_) return replicated() != nullptr ? std::optional(*replicated()) : std::nullopt;
  // The cluster refuses a cursor beyond its newest event, which a recovery can leave behind.
  return formerLocal_ && formerLocal_->delivered < coordinator_.current().nextEvent ? formerLocal_
                                                                                    : std::nullopt;
}

}  // namespace clusterkit
