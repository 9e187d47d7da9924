// A hook sink with a port and cursors that the story answers for, on a history that it tells.
#pragma once

#include "events/hook_sink.hpp"
#include "events/letter_files.hpp"

#include <filesystem>
#include <fstream>
#include <sstream>

#include "journal_fixture.hpp"
#include "runtime/line_log.hpp"
#include "runtime/workers.hpp"

namespace clusterkit::test {

using namespace std::chrono_literals;

// Keeps what was delivered; the story answers.
class FakePort final : public SinkPort {
 public:
  struct Call {
    std::uint64_t seq;
    std::uint32_t attempt;
    MonotonicTime deadline;
    Answered answered;
  };
  void deliver(OutgoingEvent event, Answered answered) override {
    const std::uint64_t seq = event.local ? event.local->seq : event.event->seq.value;
    if (event.local) notices.push_back(event.local->type);
    if (const auto* gap = event.local ? nullptr : std::get_if<Gap>(&event.event->body)) gaps.push_back(*gap);
    seen.push_back(seq);
    open.push_back({seq, event.attempt, event.deadline, std::move(answered)});
  }
  std::size_t maxBatch() const override { return batchLimit; }
  void deliverBatch(std::vector<OutgoingEvent> events, Answered answered) override {
    batches.push_back(events.size());
    for (const OutgoingEvent& event : events) seen.push_back(event.event->seq.value);
    open.push_back({events[0].event->seq.value, events[0].attempt, events[0].deadline, std::move(answered)});
  }
  void stop(MonotonicTime, Task done) override {
    stopped = true;
    done();
  }
  void answer(SinkAnswer answer = {}) {
    Call call = std::move(open.front());
    open.pop_front();
    call.answered(std::move(answer));
  }

  std::vector<std::uint64_t> seen;
  std::size_t batchLimit = 1;
  std::vector<std::size_t> batches;
  std::vector<std::string> notices;
  std::vector<Gap> gaps;
  std::deque<Call> open;
  bool stopped = false;
};

class FakeCursors final : public CursorStore {
 public:
  void load(Loaded loaded) override {
    if (!slowLoad) return loaded(stored);
    loading = std::move(loaded);
  }
  void save(const SinkCursor& cursor, CursorChange change, const std::string& by, CallHandler done) override {
    ++saves;
    savedBy = by;
    changes.push_back(change);
    wanted = cursor;
    waiting = std::move(done);
    if (prompt) finish();
  }
  std::optional<SinkCursor> setByOthers(std::uint64_t generation) const override {
    return foreign && foreign->generation > generation ? foreign : std::nullopt;
  }
  bool owesGap() const override { return gapOwed; }
  void settleGap() override { gapOwed = false; }
  void finish(Status status = Status::Ok) {
    if (status == Status::Ok) stored = wanted;
    CallOutcome outcome;
    outcome.status = status;
    std::exchange(waiting, nullptr)(std::move(outcome));
  }

  std::optional<SinkCursor> stored, foreign;
  SinkCursor wanted;
  CallHandler waiting;
  Loaded loading;
  bool prompt = true, slowLoad = false, gapOwed = false;
  int saves = 0;
  std::string savedBy;
  std::vector<CursorChange> changes;
};

// Keeps the gauge of the lag.
class SinkMetrics final : public MetricsSink {
 public:
  Counter& counter(std::string_view n, std::string_view h, const MetricLabels& l) override {
    return others_.counter(n, h, l);
  }
  Gauge& gauge(std::string_view n, std::string_view h, const MetricLabels& l) override {
    return n == "clusterkit_sink_lag_events" ? lag : others_.gauge(n, h, l);
  }
  Timing& timing(std::string_view n, std::string_view h, const MetricLabels& l) override {
    return others_.timing(n, h, l);
  }

  struct Lag final : Gauge {
    void set(double value) override { events = value; }
    double events = 0;
  } lag;

 private:
  NoMetrics others_;
};

class HookSinkTest : public ::testing::Test {
 protected:
  HookSinkTest() {
    char name[] = "/tmp/clusterkit-letters-XXXXXX";
    folder_ = ::mkdtemp(name);
    letters_ = std::make_unique<LetterFiles>(loop_, workers_, log_, folder_);
    rules_.name = "audit";
  }
  ~HookSinkTest() override {
    sink_.reset();
    std::filesystem::remove_all(folder_);
  }

  void start() {
    auto port = std::make_unique<FakePort>();
    auto cursors = std::make_unique<FakeCursors>();
    port_ = port.get();
    port_->batchLimit = batch_;
    cursors_ = cursors.get();
    cursors_->stored = initial_;
    cursors_->prompt = prompt_;
    cursors_->slowLoad = slowLoad_;
    cursors_->gapOwed = gapOwed_;
    sink_ = std::make_unique<HookSink>(
        rules_,
        HookSink::Parts{
            loop_, log_, metrics_, *letters_,
            [](const ClusterEvent& event) { return std::make_shared<const std::string>(eventJson(event)); },
            nullptr, backlog_, [this] { return knowsLeader_; }, "n1"},
        std::move(port), std::move(cursors), NodeRun{MemberId(1), kBoot});
    sink_->setActive(true);
    sink_->onState(history_.state);
  }
  void tell() {
    sink_->onState(history_.state);
    scheduler_.runFor(0s);
  }
  std::string letter(const char* file = "audit.jsonl") {
    std::ifstream in(folder_ / file);
    std::stringstream text;
    text << in.rdbuf();
    return text.str();
  }
  static HookSink::Answered remember(std::optional<Result<SinkStatus>>& into) {
    return [&into](Result<SinkStatus> result) { into.emplace(std::move(result)); };
  }

  static constexpr std::uint64_t kBoot = 77;
  Scheduler scheduler_{1};
  SimulatedLoop loop_{scheduler_};
  LoopWorkers workers_{loop_};
  SinkMetrics metrics_;
  LineLog log_{{LogFormat::Text, LogLevel::Error, "/dev/null", {}}};
  std::filesystem::path folder_;
  std::unique_ptr<LetterFiles> letters_;
  SinkRules rules_;
  std::optional<SinkCursor> initial_;
  bool prompt_ = true, slowLoad_ = false, gapOwed_ = false;
  bool knowsLeader_ = true;
  std::size_t batch_ = 1;
  std::shared_ptr<SinkBacklog> backlog_;
  History history_;
  std::unique_ptr<HookSink> sink_;
  FakePort* port_ = nullptr;
  FakeCursors* cursors_ = nullptr;
};

}  // namespace clusterkit::test
