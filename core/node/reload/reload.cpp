#include "node/reload/reload.hpp"

#include <utility>

#include "base/text.hpp"

namespace clusterkit {

Reload::Reload(EventLoop& loop, Workers& workers, Log& log, ReloadTurns& turns, Steps steps)
    : loop_(loop), workers_(workers), log_(log), turns_(turns), steps_(std::move(steps)) {}

void Reload::reload(std::string by, facade::Callback<facade::ReloadView> done) {
  loop_.post(lifetime_.guard([this, by = std::move(by), done = std::move(done)] {
    if (!steps_.prepare)
      return done(
          facade::Failure{facade::FailureKind::Unsupported, "the configuration of this node is in no file"});
    waiting_.push_back(done);
    if (!by.empty()) waitingBy_.push_back(by);
    if (waiting_.size() == 1) turns_.take([this] { begin(); });
  }));
}

void Reload::begin() {
  asked_ = std::exchange(waiting_, {});
  askedBy_ = std::exchange(waitingBy_, {});
  auto onLoop = lifetime_.guard([this](Fresh fresh) { take(std::move(fresh)); });
  const bool reading = workers_.tryRun([onLoop, &loop = loop_, &steps = steps_] {
    Fresh fresh = std::shared_ptr<Prepared>();
    try {
      fresh = std::make_shared<Prepared>(steps.prepare());
    } catch (const std::exception& error) {
      fresh = facade::Failure{facade::FailureKind::Invalid, error.what()};
    }
    loop.post([next = onLoop, fresh = std::move(fresh)]() mutable { next(std::move(fresh)); });
  });
  if (!reading) end(facade::Failure{facade::FailureKind::Unavailable, "too much work is waiting; try again"});
}

void Reload::take(Fresh fresh) {
  if (!fresh) return end(fresh.failure());
  const auto prepared = std::move(fresh.value());
  prepared->by = askedBy();
  steps_.take(
      *prepared,
      lifetime_.guard([this, rest = prepared](const facade::Answer<facade::ReloadView>& response) mutable {
        dispose(std::move(rest));
        end(response);
      }));
}

std::string Reload::askedBy() const { return askedBy_.empty() ? std::string() : joined(askedBy_); }

// Destroys unused sink instances on a worker, because their destructors may wait for threads and child
// processes.
void Reload::dispose(std::shared_ptr<Prepared> rest) {
  for (const EventJournal::NewSink& sink : rest->sinks)
    if (sink.port) sink.port->leaveLoop();
  (void)workers_.tryRun([rest = std::move(rest)] {});
}

void Reload::end(const facade::Answer<facade::ReloadView>& response) {
  if (!response)
    log_.error("reload_refused", {{"reason", response.failure().message},
                                  {"effect", response.failure().kind == facade::FailureKind::Unknown
                                                 ? "the cluster may have the node's new record; reload again"
                                                 : "nothing was changed"}});
  else
    report(response.value());
  for (const auto& done : std::exchange(asked_, {})) done(response);
  turns_.end();
}

void Reload::report(const facade::ReloadView& view) {
  const auto shown = [](const facade::ReloadView::Key& key, const std::optional<std::string>& value) {
    return key.secret ? std::string("(secret)") : value.value_or("(not set)");
  };
  for (const auto& key : view.taken)
    log_.info("setting_changed",
              {{"key", key.key}, {"before", shown(key, key.before)}, {"after", shown(key, key.after)}});
  for (const auto& key : view.restart)
    log_.warn("setting_waits", {{"key", key.key},
                                {"before", shown(key, key.before)},
                                {"after", shown(key, key.after)},
                                {"reason", "it needs a restart of this node"}});
  for (const auto& key : view.cluster)
    log_.warn(
        "setting_not_used",
        {{"key", key.key}, {"configured", key.configured}, {"cluster", key.cluster}, {"reason", key.reason}});
  for (const std::string& problem : view.problems) log_.error("reload_incomplete", {{"reason", problem}});
  log_.infoBy(askedBy(), "reloaded",
              {{"changed", view.taken.size()}, {"wait_for_restart", view.restart.size()}});
}

}  // namespace clusterkit
