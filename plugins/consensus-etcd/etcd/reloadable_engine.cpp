#include "etcd/reloadable_engine.hpp"

#include <utility>

#include "etcd/etcd_engine.hpp"

namespace clusterkit::etcd::v3 {

ReloadableEngine::ReloadableEngine(Host host, Settings settings)
    : host_(host), cleanup_(host, [this] { stopIdleGenerations(); }) {
  generations_.push_back({makeEngine(host, std::move(settings))});
}

void ReloadableEngine::reload(Settings settings) {
  std::unique_ptr<Engine> fresh = makeEngine(host_, std::move(settings));
  if (running_) fresh->start();
  formerCopies_ = state().copies;
  generations_.push_back({std::move(fresh)});
  if (running_ && watcher_) openWatch();
  stopIdleGenerations();
}

void ReloadableEngine::start() {
  current().start();
  running_ = true;
}

void ReloadableEngine::stop() {
  running_ = false;
  cleanup_.cancel();
  for (const Generation& generation : generations_) generation.engine->stop();
}

void ReloadableEngine::read(std::vector<KeyRange> ranges, Callback done) {
  current().read(std::move(ranges), counted(std::move(done)));
}

void ReloadableEngine::write(Transaction transaction, Callback done) {
  current().write(std::move(transaction), counted(std::move(done)));
}

void ReloadableEngine::grant(std::chrono::seconds ttl, Callback done) {
  current().grant(ttl, counted(std::move(done)));
}

void ReloadableEngine::renew(LeaseId lease, Callback done) {
  current().renew(lease, counted(std::move(done)));
}

void ReloadableEngine::revoke(LeaseId lease, Callback done) {
  current().revoke(lease, counted(std::move(done)));
}

void ReloadableEngine::watch(KeyRange range, Watcher changed) {
  watched_ = std::move(range);
  watcher_ = std::move(changed);
  openWatch();
}

EngineState ReloadableEngine::state() const {
  EngineState known = current().state();
  if (known.copies == 0) known.copies = formerCopies_;
  return known;
}

// An engine cannot be destroyed inside its own callback, so a timer does that.
Engine::Callback ReloadableEngine::counted(Callback done) {
  Generation* const generation = &generations_.back();
  ++generation->openCalls;
  return [this, generation, done = std::move(done)](Response response) {
    if (--generation->openCalls == 0 && generation != &generations_.back()) cleanup_.startAt(host_.now());
    done(std::move(response));
  };
}

void ReloadableEngine::openWatch() {
  current().watch(watched_, [this, source = &current()](std::vector<Change> changes) {
    if (source == &current()) watcher_(std::move(changes));
  });
}

void ReloadableEngine::stopIdleGenerations() {
  generations_.remove_if([this](const Generation& generation) {
    const bool idle = generation.openCalls == 0 && &generation != &generations_.back();
    if (idle) generation.engine->stop();
    return idle;
  });
}

}  // namespace clusterkit::etcd::v3
