#include "node/reload/sink_reload.hpp"

#include <utility>

namespace clusterkit {

SinkReload::SinkReload(EventLoop& loop, Workers& workers, EventJournal& journal, ReloadTurns& turns,
                       SinkSource source, Make make, Taken taken)
    : loop_(loop),
      workers_(workers),
      journal_(journal),
      turns_(turns),
      recipe_(std::make_shared<const Recipe>(Recipe{std::move(source), std::move(make)})),
      taken_(std::move(taken)) {}

SinkReload::Fresh SinkReload::Recipe::follow(const std::string& name) const {
  try {
    ChosenSink chosen = source(name);
    EventJournal::NewSink sink = make(chosen.settings, chosen.plugin);
    return std::make_shared<Made>(Made{std::move(chosen), std::move(sink)});
  } catch (const std::exception& error) {
    return Failure{Status::Invalid, error.what()};
  }
}

void SinkReload::reload(std::string name, std::string by, HookSink::Answered answered) {
  if (!recipe_->source)
    return answered(Failure{Status::Unsupported, "the configuration of this node is in no file"});
  if (auto why = journal_.cannotReplace(name, std::nullopt)) return answered(std::move(*why));
  turns_.take([this, n = std::move(name), b = std::move(by), answer = std::move(answered)]() mutable {
    begin(std::move(n), std::move(b), [this, a = std::move(answer)](Result<SinkStatus> result) mutable {
      turns_.end();
      a(std::move(result));
    });
  });
}

void SinkReload::begin(std::string name, std::string by, HookSink::Answered answered) {
  // Shared, because a worker that refuses the task keeps it.
  auto answer = std::make_shared<HookSink::Answered>(std::move(answered));
  auto onLoop = lifetime_.guard(
      [this, answer, by = std::move(by)](const Fresh& fresh) { install(fresh, by, std::move(*answer)); });
  const bool reading = workers_.tryRun([onLoop, &loop = loop_, recipe = recipe_, name = std::move(name)] {
    loop.post([next = onLoop, fresh = recipe->follow(name)]() mutable { next(fresh); });
  });
  if (!reading) (*answer)(Failure{Status::Unavailable, "too much work is waiting; try again"});
}

void SinkReload::install(const Fresh& fresh, std::string by, HookSink::Answered answered) {
  if (!fresh) return answered(fresh.failure());
  const std::shared_ptr<Made>& made = fresh.value();
  made->sink.by = std::move(by);
  journal_.replace(std::move(made->sink), loop_.now() + kTimeToEndSink,
                   [this, made, answer = std::move(answered)](Result<SinkStatus> result) mutable {
                     if (result) taken_(std::move(made->chosen));
                     answer(std::move(result));
                   });
}

}  // namespace clusterkit
