#include "node/reload/sink_control.hpp"

#include <utility>

namespace clusterkit {
namespace {

facade::SinkView viewOf(const SinkStatus& status) {
  const SinkProcessStatus process = status.process.value_or(SinkProcessStatus());
  return {status.name,
          status.plugin,
          status.scope,
          status.state,
          status.delivered,
          status.newest,
          status.underWay,
          status.attempts,
          status.deliveredTotal,
          status.retriesTotal,
          status.deadLettersTotal,
          status.lastError,
          status.version,
          status.file,
          status.crashedAt,
          status.process.has_value(),
          process.pid,
          process.restarts,
          process.lastEnd};
}

facade::Failure failureOf(const Failure& failure) {
  const auto kind = failure.status == Status::NotFound      ? facade::FailureKind::NotFound
                    : failure.status == Status::Conflict    ? facade::FailureKind::Refused
                    : failure.status == Status::Invalid     ? facade::FailureKind::Invalid
                    : failure.status == Status::NoSpace     ? facade::FailureKind::NoSpace
                    : failure.status == Status::Unknown     ? facade::FailureKind::Unknown
                    : failure.status == Status::Unsupported ? facade::FailureKind::Unsupported
                                                            : facade::FailureKind::Unavailable;
  return {kind, failure.text};
}

}  // namespace

void JournalControl::listSinks(facade::Callback<std::vector<facade::SinkView>> done) {
  loop_.post([this, alive = lifetime_.watch(), done = std::move(done)] {
    if (alive.expired()) return;
    std::vector<facade::SinkView> views;
    for (const SinkStatus& status : journal_.statuses()) views.push_back(viewOf(status));
    done(std::move(views));
  });
}

void JournalControl::controlSink(std::string name, facade::SinkControl control, std::string by,
                                 facade::Callback<facade::SinkView> done) {
  loop_.post([this, alive = lifetime_.watch(), name = std::move(name), control, by = std::move(by),
              done = std::move(done)] {
    if (alive.expired()) return;
    auto answered = [done](Result<SinkStatus> result) {
      if (result)
        done(viewOf(result.value()));
      else
        done(failureOf(result.failure()));
    };
    if (std::holds_alternative<facade::PauseSink>(control))
      return journal_.pause(name, std::move(answered), by);
    if (std::holds_alternative<facade::ResumeSink>(control))
      return journal_.resume(name, std::move(answered), by);
    if (std::holds_alternative<facade::SkipEvent>(control))
      return journal_.skip(name, std::move(answered), by);
    if (std::holds_alternative<facade::ReloadSink>(control))
      return reload_.reload(name, by, std::move(answered));
    journal_.replay(name, std::get<facade::ReplaySink>(control).after, std::move(answered), by);
  });
}

}  // namespace clusterkit
