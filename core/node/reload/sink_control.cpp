#include "node/reload/sink_control.hpp"

#include <functional>
#include <utility>

#include "base/api_states.hpp"
#include "cluster/codec/event_codec.hpp"
#include "cluster/codec/event_json.hpp"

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
          process.lastEnd,
          process.recentRestarts,
          status.recentDeadLetters,
          status.copies,
          status.gapsTotal,
          status.recentGaps,
          status.recentGapEvents,
          status.backlogBytes,
          status.backlogError,
          status.cannotStart,
          status.kept,
          status.failed,
          status.retriedType,
          status.movesData};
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

Failure noSuchSink(const std::string& name) {
  return {Status::NotFound, "this node has no sink '" + name + "'"};
}

}  // namespace

JournalControl::JournalControl(EventLoop& loop, Coordinator& coordinator, EventJournal& journal,
                               SinkRoster& roster, LetterFiles& letters, SinkReload& reload, NodeId self,
                               std::uint64_t boot)
    : loop_(loop),
      coordinator_(coordinator),
      journal_(journal),
      roster_(roster),
      letters_(letters),
      reload_(reload),
      relay_(loop, coordinator, std::move(self), boot, std::bind_front(&JournalControl::serveLetters, this)) {
}

facade::SinkView JournalControl::describe(const SinkStatus& status) {
  facade::SinkView view = viewOf(status);
  if (!status.copies) view.storedLetters = letters_.count(status.name);
  const bool runs = status.state == toString(SinkState::Running);
  const bool standsBy = status.state == toString(SinkState::Standby);
  const bool repeats = status.copies ? status.attempts != 0 : !status.retriedType.empty();
  view.retrying = runs && repeats && !status.lastError.empty();
  view.failing = (runs && status.gaveUpLatest) || ((runs || standsBy) && status.recentDeadLetters != 0);
  return view;
}

void JournalControl::listSinks(facade::Callback<std::vector<facade::SinkView>> done) {
  loop_.post(lifetime_.guard([this, done = std::move(done)] {
    std::vector<facade::SinkView> views;
    for (const SinkStatus& status : journal_.statuses()) views.push_back(describe(status));
    done(std::move(views));
  }));
}

void JournalControl::controlSink(std::string name, facade::SinkControl control, std::string by,
                                 facade::Callback<facade::SinkView> done) {
  loop_.post(
      lifetime_.guard([this, name = std::move(name), control, by = std::move(by), done = std::move(done)] {
        auto answered = [this, alive = lifetime_.watch(), done](Result<SinkStatus> result) {
          if (result)
            done(alive.expired() ? viewOf(result.value()) : describe(result.value()));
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
        if (const auto* letter = std::get_if<facade::SendLetter>(&control))
          return sendLetter(name, letter->seq, by, answered);
        journal_.replay(name, std::get<facade::ReplaySink>(control).after, std::move(answered), by);
      }));
}

void JournalControl::listDeadLetters(std::string name, std::uint64_t offset, std::uint64_t limit,
                                     facade::Callback<facade::DeadLetterPage> done) {
  loop_.post(lifetime_.guard([this, name = std::move(name), offset, limit, done = std::move(done)] {
    if (!journal_.has(name)) return done(failureOf(noSuchSink(name)));
    letters_.list(name, offset, limit, [done](Result<LetterFiles::Page> page) {
      if (!page) return done(failureOf(page.failure()));
      done(facade::DeadLetterPage{page.value().total, std::move(page.value().letters),
                                  page.value().overwritten});
    });
  }));
}

void JournalControl::listMergedLetters(facade::LetterRange range, std::uint64_t limit,
                                       facade::Callback<facade::MergedLetters> done) {
  loop_.post(lifetime_.guard([this, range = std::move(range), limit, done = std::move(done)] {
    clusterLetters_.list(range, limit, done);
  }));
}

void JournalControl::resendLetters(facade::ResendRequest request,
                                   facade::Callback<facade::ResendReport> done) {
  loop_.post(lifetime_.guard([this, request = std::move(request), done = std::move(done)] {
    clusterLetters_.resend(request, done);
  }));
}

void JournalControl::serveLetters(const LetterRequest& request, const LetterHolders::Answered& answered) {
  const auto status = journal_.status(request.sink);
  if (!status) return answered(noSuchSink(request.sink));
  if (request.send)
    return sendLetter(request.sink, request.seq, request.by,
                      lifetime_.guard([this, answered](const Result<SinkStatus>& sent) {
                        if (!sent) return answered(sent.failure());
                        answered(LetterAnswer{.total = letters_.count(sent.value().name).value_or(0)});
                      }));
  const bool leaderScope = status->scope == toString(SinkScope::Leader);
  letters_.listFrom(request.sink, request.seq, request.limit,
                    [answered, leaderScope](Result<LetterFiles::OrderedPage> read) {
                      if (!read) return answered(read.failure());
                      LetterFiles::OrderedPage& page = read.value();
                      LetterAnswer response{.total = page.total,
                                            .overwritten = page.overwritten,
                                            .next = page.next,
                                            .leaderScope = leaderScope};
                      for (auto& [seq, json] : page.letters)
                        response.letters.push_back({seq, std::move(json)});
                      answered(std::move(response));
                    });
}

void JournalControl::listMissingSinks(facade::Callback<std::vector<MissingSink>> done) {
  loop_.post(lifetime_.guard([this, done = std::move(done)] { done(roster_.missing().statuses()); }));
}

void JournalControl::retireSink(std::string name, std::string by,
                                facade::Callback<facade::RetiredSink> done) {
  loop_.post(lifetime_.guard([this, name = std::move(name), by = std::move(by), done = std::move(done)] {
    const std::uint64_t events = roster_.missing().countWaiting(name);
    roster_.retire(name, by, [done, events](const CallOutcome& outcome) {
      if (outcome.ok()) return done(facade::RetiredSink{events});
      if (outcome.status == Status::NotFound) return done(failureOf({outcome.status, outcome.text}));
      done(failureOf(
          {Status::Unknown,
           "the backlog was deleted, but the sink may be missing again after a restart: " + outcome.text}));
    });
  }));
}

void JournalControl::sendLetter(const std::string& name, EventSeq seq, const std::string& by,
                                const Answered& answered) {
  if (!journal_.has(name)) return answered(noSuchSink(name));
  letters_.find(
      name, seq, lifetime_.guard([this, name, seq, by, answered](Result<LetterFiles::Stored> found) {
        if (!found) return answered(found.failure());
        // The letter that was just read may be the one that another request has delivered.
        if (erasing_.contains(name))
          return answered(Failure{Status::Conflict, "another dead letter is being sent"});
        LetterFiles::Stored& letter = found.value();
        if (const auto kept = letter.event ? nullptr : findEvent(coordinator_.current(), seq))
          if (letter.json.find(eventIdText(kept->id)) != std::string::npos) letter.event = kept;
        if (!letter.event)
          return answered(Failure{
              Status::Conflict,
              "this letter is a gap or of an older version, and the cluster does not keep its event"});
        journal_.sendAgain(
            name,
            {letter.event,
             std::make_shared<const std::string>(std::move(letter.json)),
             letter.attempts + 1,
             {}},
            [this, alive = lifetime_.watch(), seq, answered](Result<SinkStatus> sent) {
              if (alive.expired() || !sent) return answered(std::move(sent));
              eraseLetter(sent.value(), seq, answered);
            },
            by);
      }));
}

void JournalControl::eraseLetter(const SinkStatus& sink, EventSeq seq, const Answered& answered) {
  erasing_.insert(sink.name);
  letters_.erase(sink.name, seq, lifetime_.guard([this, sink, answered](const Result<std::uint64_t>& left) {
    erasing_.erase(sink.name);
    if (!left)
      return answered(
          Failure{Status::Unknown, "the event was delivered, but its letter stays: " + left.failure().text});
    if (left.value() == 0) journal_.settleLetters(sink.name);
    answered(journal_.status(sink.name).value_or(sink));
  }));
}

}  // namespace clusterkit
