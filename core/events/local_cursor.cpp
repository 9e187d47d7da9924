#include "events/local_cursor.hpp"

#include <utility>

namespace clusterkit {
namespace {

// A cursor that owes a gap has its own key. After a rollback, 0.6 finds no cursor, and begins with new events.
constexpr const char* kGapSuffix = ".gap";

}  // namespace

LocalCursor::LocalCursor(StorePort& store, const std::string& sink, MissingCursor missing)
    : store_(store), name_(nameOfLocalCursor(sink)), missing_(missing) {}

void LocalCursor::load(Loaded loaded) {
  store_.getMeta(name_, [this, alive = lifetime_.watch(),
                         loaded = std::move(loaded)](Result<std::optional<std::string>> value) mutable {
    if (alive.expired()) return loaded(Failure{Status::Unavailable, "the sink has stopped"});
    if (!value) return loaded(value.failure());
    if (value.value()) {
      owesGap_ = false;
      return loaded(decode(value.value()));
    }
    store_.getMeta(name_ + kGapSuffix,
                   [this, alive, done = std::move(loaded)](Result<std::optional<std::string>> owing) mutable {
                     if (alive.expired()) return done(Failure{Status::Unavailable, "the sink has stopped"});
                     if (!owing) return done(owing.failure());
                     owesGap_ = owing.value() || missing_ == MissingCursor::Lost;
                     done(decode(owing.value()));
                   });
  });
}

Result<std::optional<SinkCursor>> LocalCursor::decode(const std::optional<std::string>& text) {
  if (!text) return owesGap_ ? std::optional(SinkCursor()) : std::nullopt;
  if (auto cursor = decodeCursor(*text)) return cursor;
  return Failure{Status::Corrupt, "the cursor " + name_ + " in the store cannot be read: '" + *text + "'"};
}

void LocalCursor::save(const SinkCursor& cursor, CursorChange, const std::string&, CallHandler done) {
  store_.putMeta(owesGap_ ? name_ + kGapSuffix : name_, encodeCursor(cursor), std::move(done));
}

}  // namespace clusterkit
