#include "cli/kit/sink/sink_rules.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cli/kit/sink/sink_client.hpp"

namespace clusterkit::kit {
namespace {

using namespace std::chrono_literals;

std::string noAcknowledgment(const Delivery& last) {
  return "the sink acknowledged no event, and completed the last attempt with " + last.text;
}

// A rule that compares acknowledgments with the receiver can judge nothing without one.
const Delivery& needAcknowledgment(SinkClient& sink) {
  const Delivery& first = sink.deliverFirst();
  if (first.reply != Reply::Done) conclude(Outcome::Unusable, noAcknowledgment(first));
  return first;
}

void needServer(SinkClient& sink) {
  if (!sink.receiver().usesServer())
    skip("no option has {url}, so the kit cannot make the sink's receiver fail or wait");
  if (!sink.passesOn(needAcknowledgment(sink)))
    skip("the sink does not pass on the kit's events; see sink-delivers");
}

void expectDone(const Delivery& delivery) {
  if (delivery.reply != Reply::Done)
    breach("the sink completed event " + std::to_string(delivery.seq) + " with " + delivery.text +
           ", and its receiver takes every event");
}

void expectKept(const Delivery& delivery, const char* receiver) {
  if (delivery.reply == Reply::Dropped)
    breach("the sink dropped event " + std::to_string(delivery.seq) + ", because its receiver " + receiver);
}

const Delivery& beginStalled(Trial& trial, SinkClient& sink, const TestEvent::Plan& event) {
  const int before = sink.receiver().requests();
  sink.receiver().set(Receiver::Behavior::Stalls);
  const Delivery& delivery = sink.begin(event);
  trial.loop().await([&] { return sink.receiver().requests() > before || delivery.reply != Reply::None; },
                     "the sink's request");
  return delivery;
}

void answers(Trial& trial) {
  SinkClient sink(trial);
  sink.probe();
  for (int i = 0; i < 10; ++i) sink.deliver(sink.nextEvent());
  trial.loop().runFor(50ms);  // A second result would arrive in this time.
}

void expectTaken(const std::vector<std::uint64_t>& acknowledged, const Receiver& receiver) {
  const std::string taken = receiver.taken();
  const bool showsOrder = !receiver.isBinaryFile();
  std::size_t lastAt = 0;
  std::uint64_t lastSeq = 0;
  for (const std::uint64_t seq : acknowledged) {
    const std::size_t at = taken.find(TestEvent::subjectOf(seq));
    if (at == std::string::npos) {
      breach("the receiver has lost event " + std::to_string(seq) + " after it was acknowledged");
      continue;
    }
    if (showsOrder && at < lastAt)
      breach("the receiver has event " + std::to_string(seq) + " before event " + std::to_string(lastSeq));
    lastAt = at;
    lastSeq = seq;
  }
}

// Judges a sink whose first acknowledged event was not seen. One that writes a database, holds events in a
// buffer or loses only some shows a subject once it is destroyed. One that renders a state never does.
void judgeAtEnd(std::unique_ptr<SinkClient> sink, const std::string& takenAtStart) {
  const std::vector<std::uint64_t> acknowledged = sink->acknowledged();
  const bool readsNode = sink->readsNode();
  const std::shared_ptr<const Receiver> receiver = sink->keepReceiver();
  sink.reset();
  const std::string taken = receiver->taken();
  const bool namesEvents = std::ranges::any_of(
      acknowledged, [&](std::uint64_t seq) { return taken.contains(TestEvent::subjectOf(seq)); });
  if (namesEvents && receiver->isBinaryFile()) return expectTaken(acknowledged, *receiver);
  const std::string missing = "the sink acknowledged event " + std::to_string(acknowledged.front()) +
                              ", and the receiver has not taken it";
  if (namesEvents) fail(missing);
  if (readsNode || taken != takenAtStart)
    skip("the sink's output names no event, as when it renders a state, so the kit cannot look for losses");
  fail(missing + "; if the sink leaves out " + TestEvent::Plan().type +
       " on purpose, filter with the key 'events' of its section instead, or add --skip sink-delivers");
}

void delivers(Trial& trial) {
  auto sink = std::make_unique<SinkClient>(trial);
  if (!sink->receiver().used())
    skip("no option has {file} or {url}, so the kit does not see where the events go");
  const std::string takenAtStart = sink->receiver().taken();
  const Delivery& first = needAcknowledgment(*sink);
  if (first.seq != 1) breach("the sink gave up event 1, and its receiver takes every event");
  const bool passesOn = sink->passesOn(first);
  for (int i = 1; i < 20; ++i) expectDone(sink->deliver(sink->nextEvent()));
  sink->deliverBatch();
  if (passesOn)
    expectTaken(sink->acknowledged(), sink->receiver());
  else
    judgeAtEnd(std::move(sink), takenAtStart);
}

void oddEvents(Trial& trial) {
  SinkClient sink(trial);
  const auto deliver = [&](const char* what, const TestEvent::Plan& event) {
    runCase([&] {
      const Circumstance with(std::string("with ") + what);
      sink.deliver(event);
    });
  };
  deliver("an ordinary event", sink.nextEvent());
  deliver("an event of an unknown type", {.seq = 2, .type = "type_of_a_later_version"});
  deliver("an event of 1 MiB", {.seq = 3, .note = std::string(1 << 20, 'x')});
  deliver("quotes, percent signs and UTF-8 in an event",
          {.seq = 4, .note = "%s%n \" ' \\ \n \xc3\xa4\xf0\x9f\x99\x82"});
  deliver("an event that was delivered before", {.seq = 4, .attempt = 2});
  deliver("a gap in the numbers of events", {.seq = std::uint64_t{1} << 40});
}

void failingReceiver(Trial& trial) {
  SinkClient sink(trial);
  needServer(sink);
  TestEvent::Plan event = sink.nextEvent();
  runCase([&] {
    const Circumstance during("while the receiver returned 503");
    sink.receiver().set(Receiver::Behavior::Fails);
    event.deadline = trial.loop().in(1s);
    const Delivery& refused = sink.begin(event);
    trial.loop().await([&] { return sink.receiver().requests() > 0 || refused.reply != Reply::None; },
                       "the sink's request");
    // A sink may also retry by itself.
    trial.loop().runUntil([&] { return refused.reply != Reply::None; }, 1s);
    sink.receiver().set(Receiver::Behavior::Accepts);
    expectKept(sink.await(refused), "had failed");
  });
  const Circumstance after("after the receiver had failed once");
  ++event.attempt;
  expectDone(sink.deliver(event));
}

void slowReceiver(Trial& trial) {
  SinkClient sink(trial);
  needServer(sink);
  TestEvent::Plan event = sink.nextEvent();
  runCase([&] {
    const Circumstance during("while the receiver did not respond");
    event.deadline = trial.loop().in(200ms);
    const Delivery& late = beginStalled(trial, sink, event);
    // sink.h allows the sink to block beyond the deadline.
    trial.loop().runUntil([&] { return late.reply != Reply::None; }, 3s);
    sink.receiver().set(Receiver::Behavior::Accepts);
    expectKept(sink.await(late), "was slow");
  });
  const Circumstance after("after the receiver had been slow once");
  ++event.attempt;
  expectDone(sink.deliver(event));
}

void endInDelivery(Trial& trial) {
  SinkClient sink(trial);
  if (!sink.canEndDelivery()) skip("the sink has no cancel");
  // If this event arrives, the next one must too.
  if (sink.receiver().used())
    needAcknowledgment(sink);
  else
    sink.deliver(sink.nextEvent());
  TestEvent::Plan event = sink.nextEvent();
  event.deadline = 0;
  const Delivery& delivery =
      sink.receiver().usesServer() ? beginStalled(trial, sink, event) : sink.begin(event);
  sink.stop();
  if (sink.receiver().used() && (delivery.reply == Reply::Dropped || delivery.reply == Reply::DeadLetter))
    breach("the sink completed the event that its end had interrupted with " + delivery.text +
           ", so it is not repeated");
}

void concurrent(Trial& trial) {
  if (!trial.has(CK_COMPONENT_CONCURRENT)) skip("the component is not CONCURRENT");
  SinkClient sink(trial);
  if (sink.receiver().used()) needAcknowledgment(sink);
  for (int round = 0; round < 10; ++round) {
    std::vector<const Delivery*> deliveries;
    for (int i = 0; i < 4; ++i) deliveries.push_back(&sink.begin(sink.nextEvent()));
    for (const Delivery* delivery : deliveries)
      if (sink.await(*delivery).reply != Reply::Again && sink.receiver().used()) expectDone(*delivery);
  }
}

void acknowledges(Trial& trial) {
  SinkClient sink(trial);
  if (const Delivery& first = sink.deliverFirst(); first.reply != Reply::Done)
    failAndBlock(noAcknowledgment(first));
  for (const TestEvent::Plan& event : sink.stateEvents())
    if (const Delivery& last = sink.insist(event); last.reply == Reply::Again)
      failAndBlock("the sink did not acknowledge " + event.type + ", and completed the last attempt with " +
                   last.text);
  sink.deliverBatch();
}

constexpr Rule kSinkRules[] = {
    {401, "sink-answers", "Every event gets one result, and is not read past its end or after the result.",
     answers},
    {402, "sink-delivers",
     "The receiver has each event when the sink acknowledges it, and has them in order. For a file that need "
     "not keep each event, use {dir}/NAME instead of {file}.",
     delivers},
    {403, "sink-odd-events", "Events that are large, repeated or of an unknown type get a result, too.",
     oddEvents},
    {404, "sink-failing-receiver",
     "An event that the receiver refuses is not acknowledged or dropped, and arrives later.",
     failingReceiver},
    {405, "sink-slow-receiver", "The same holds for a receiver that responds after the deadline.",
     slowReceiver},
    {406, "sink-end", "cancel or stop ends a delivery that is in progress, and its event is not dropped.",
     endInDelivery},
    {407, "sink-concurrent", "A CONCURRENT sink delivers four events at once.", concurrent},
    {408, "sink-acknowledges",
     "The sink acknowledges an ordinary event, and a batch if it takes batches. If it reads its node, it "
     "does "
     "not keep retrying sink_start, gap or service_change.",
     acknowledges},
};

class SinkSession final : public PluginSession {
 public:
  SinkSession(Trial& trial, const ck_component& component, int number) : sink_(trial, &component, number) {}

  void work() override {
    for (int i = 0; i < 2; ++i) sink_.deliver(sink_.nextEvent());
    for (const TestEvent::Plan& event : sink_.stateEvents()) sink_.deliver(event);
  }
  void beginWork() override { sink_.begin(sink_.nextEvent()); }
  void stop() override { sink_.stop(); }

 private:
  SinkClient sink_;
};

std::unique_ptr<PluginSession> beginSink(Trial& trial, const ck_component& component, int number) {
  return std::make_unique<SinkSession>(trial, component, number);
}

std::shared_ptr<void> receiverFor(Trial& trial) { return std::make_shared<Receiver>(trial); }

}  // namespace

const Kind& sinkKind() {
  static constexpr Kind kind{.role = "sink",
                             .rules = kSinkRules,
                             .checkTables = SinkClient::checkTables,
                             .begin = beginSink,
                             .surroundings = receiverFor,
                             .prerequisite = std::ranges::find(kSinkRules, &acknowledges, &Rule::run),
                             .needsNode = true};
  return kind;
}

}  // namespace clusterkit::kit
