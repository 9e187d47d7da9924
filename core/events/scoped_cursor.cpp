#include "events/scoped_cursor.hpp"

#include <utility>

#include "events/roster_entry.hpp"

namespace clusterkit {

ScopedCursor::ScopedCursor(EventLoop& loop, Coordinator& coordinator, StorePort& store,
                           const SinkRules& rules, MissingCursor missing)
    : coordinator_(coordinator),
      store_(store),
      sink_(rules.name),
      hasLeaderScope_(rules.scope == SinkScope::Leader),
      local_(store, rules.name, missing),
      storedBaseline_(store, baselineOf(rules.name)),
      shared_(loop, coordinator, rules.name) {}

void ScopedCursor::load(Loaded loaded) {
  if (rosterRead_ && !scopeChanged_) return loadCursors(std::move(loaded));
  store_.getMeta(kSinkRosterName, [this, alive = lifetime_.watch(), loaded = std::move(loaded)](
                                      Result<std::optional<std::string>> roster) mutable {
    if (alive.expired()) return loaded(Failure{Status::Unavailable, "the sink has stopped"});
    if (!roster) return loaded(roster.failure());
    rosterRead_ = true;
    scopeChanged_ = rosterLists(roster.value().value_or(""), sink_,
                                hasLeaderScope_ ? SinkScope::Every : SinkScope::Leader);
    loadCursors(std::move(loaded));
  });
}

void ScopedCursor::loadCursors(Loaded loaded) {
  if (!scopeChanged_)
    return hasLeaderScope_ ? shared_.load(std::move(loaded)) : local_.load(std::move(loaded));
  local_.load([this, alive = lifetime_.watch(),
               loaded = std::move(loaded)](Result<std::optional<SinkCursor>> former) mutable {
    if (alive.expired()) return loaded(Failure{Status::Unavailable, "the sink has stopped"});
    if (!former) return loaded(std::move(former));
    formerLocal_ = former.value();
    if (local_.owesGap() && formerLocal_ && !formerLocal_->delivered) formerLocal_.reset();
    loadBaseline(std::move(loaded));
  });
}

void ScopedCursor::loadBaseline(Loaded loaded) {
  storedBaseline_.load([this, alive = lifetime_.watch(),
                        loaded = std::move(loaded)](Result<std::optional<SinkCursor>> baseline) mutable {
    if (alive.expired()) return loaded(Failure{Status::Unavailable, "the sink has stopped"});
    if (!baseline) return loaded(std::move(baseline));
    baseline_ = baseline.value();
    // Without a result, the sink asks for inherited() once the node has caught up.
    loaded(hasLeaderScope_ && replicated() != nullptr ? inherited() : std::nullopt);
  });
}

void ScopedCursor::save(const SinkCursor& cursor, CursorChange change, const std::string& by,
                        CallHandler done) {
  if (hasLeaderScope_) return shared_.save(cursor, change, by, std::move(done));
  if (change == CursorChange::Progress) return local_.save(cursor, change, by, std::move(done));
  auto saveCursor = [this, alive = lifetime_.watch(), cursor, change, by,
                     done = std::move(done)](CallOutcome outcome) mutable {
    if (alive.expired()) return done(failed(Status::Unavailable, "the sink has stopped"));
    if (!outcome.ok()) return done(std::move(outcome));
    local_.save(cursor, change, by, std::move(done));
  };
  const SinkCursor* shared = replicated();
  storedBaseline_.save(shared != nullptr ? *shared : SinkCursor(), change, by, std::move(saveCursor));
}

std::optional<SinkCursor> ScopedCursor::setByOthers(std::uint64_t generation) const {
  return hasLeaderScope_ ? shared_.setByOthers(generation) : std::nullopt;
}

std::optional<SinkCursor> ScopedCursor::inherited() const {
  if (!scopeChanged_) return std::nullopt;
  const SinkCursor* shared = replicated();
  // The cluster refuses a cursor beyond its newest event, which a recovery can leave behind.
  if (!formerLocal_ || (hasLeaderScope_ && formerLocal_->delivered >= coordinator_.current().nextEvent))
    return shared != nullptr ? std::optional(*shared) : std::nullopt;
  if (shared == nullptr) return formerLocal_;
  const SinkCursor& local = *formerLocal_;
  SinkCursor later = local.delivered > shared->delivered ? local : *shared;
  later.paused = inheritsPause(local, *shared);
  later.generation = shared->generation;
  return later;
}

bool ScopedCursor::inheritsPause(const SinkCursor& local, const SinkCursor& shared) const {
  if (!hasLeaderScope_) return shared.paused;
  // Versions up to 0.7 stored no baseline. The order of their changes is unknown, so a pause prevails.
  if (!baseline_) return shared.paused || (local.paused && local.generation > shared.generation);
  const bool localIsLater = baseline_->generation == shared.generation && baseline_->paused == shared.paused;
  return localIsLater ? local.paused : shared.paused;
}

}  // namespace clusterkit
