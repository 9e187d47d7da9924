#include "cli/kit/sink/sink_client.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace clusterkit::kit {
namespace {

constexpr int kMaxFirstEvents = 3;
constexpr Duration kRetryPause = std::chrono::milliseconds(100);

Reply replyOf(ck_status status) {
  switch (status) {
    case CK_OK: return Reply::Done;
    case CK_RETRY:
    case CK_AGAIN:
    case CK_TIMEOUT:
    case CK_CANCELLED:
    case CK_UNAVAILABLE: return Reply::Again;
    default: return Reply::DeadLetter;
  }
}

std::string responseText(ck_status status, const ck_error& error) {
  const std::string message = messageOf(error);
  return statusName(status) + (message.empty() ? "" : " (" + message + ")");
}

}  // namespace

void SinkClient::checkTables(const Instance& instance) {
  if (instance.kind() == CK_SINK_SIMPLE_KIND) {
    instance.wholeTable(CK_SINK_SIMPLE_KIND, offsetof(ck_sink_simple_1, cancel));
  } else if (const auto* table = &instance.table<ck_sink_1>(CK_SINK_KIND, offsetof(ck_sink_1, probe));
             !CK_HAS(table, stop)) {
    fail("the table " CK_SINK_KIND " lacks stop");
  }
}

SinkClient::SinkClient(Trial& trial, const ck_component* component, int node)
    : receiver_(std::make_shared<Receiver>(trial)),
      nodeAddress_(trial.conditions().nodeAddress),
      instance_(trial, {.node = node,
                        .component = component,
                        .upcallsId = CK_SINK_HOST,
                        .upcalls = &kUpcalls,
                        .owner = this}) {
  checkTables(instance_);
  if (instance_.kind() == CK_SINK_SIMPLE_KIND)
    simple_ = static_cast<const ck_sink_simple_1*>(instance_.find(CK_SINK_SIMPLE_KIND));
  else
    start();
  Instance::hasStarted();
}

SinkClient::~SinkClient() {
  if (!stopped_) stop();
}

void SinkClient::start() {
  async_ = static_cast<const ck_sink_1*>(instance_.find(CK_SINK_KIND));
  ck_error error = makeError(CK_OK, "");
  const InCall call("start");
  if (const ck_status status = async_->start(instance_.self(), &error); status != CK_OK)
    Instance::cannotStart("start returned " + responseText(status, error));
}

void SinkClient::probe() {
  if (async_ == nullptr || !CK_HAS(async_, probe)) return;
  ck_error error = makeError(CK_OK, "");
  std::atomic<ck_status> status{-1};
  std::atomic<bool> ended{false};
  std::thread worker([&] {
    const InCall call("probe");
    status = async_->probe(instance_.self(), &error);
    ended = true;
  });
  instance_.loop().await([&] { return ended.load(); }, "probe to return");
  worker.join();
  if (status != CK_OK && receiver_->used()) breach("probe returned " + responseText(status, error));
}

bool SinkClient::readsNode() const {
  return instance_.hasRead(CK_SINK_NODE_LOCAL_ADDRESS) || instance_.hasRead(CK_SINK_NODE_ADDRESS);
}

std::uint64_t SinkClient::nextDeadline() const { return instance_.loop().in(instance_.loop().timeout() / 2); }

TestEvent::Plan SinkClient::nextEvent() { return {.seq = ++lastSeq_, .deadline = nextDeadline()}; }

std::vector<TestEvent::Plan> SinkClient::stateEvents() {
  if (!readsNode()) return {};
  return {{.seq = 0, .type = "sink_start"},
          {.seq = ++lastSeq_, .type = "gap"},
          {.seq = ++lastSeq_, .type = "service_change"}};
}

bool SinkClient::hasArrived(const Delivery& delivery) const {
  return receiver_->taken().find(TestEvent::subjectOf(delivery.seq)) != std::string::npos;
}

const Delivery& SinkClient::deliverFirst() {
  for (int count = 1;; ++count) {
    const Delivery& delivery = insist(nextEvent());
    if (delivery.reply == Reply::Done || delivery.reply == Reply::Again || count == kMaxFirstEvents)
      return delivery;
  }
}

// The wait tells a filter from a sink that acknowledges too early.
bool SinkClient::passesOn(const Delivery& acknowledged) {
  if (receiver_->isBinaryFile()) return false;
  mustArrive_ = instance_.loop().runUntil([&] { return hasArrived(acknowledged); }, std::chrono::seconds(1));
  return mustArrive_;
}

std::vector<std::uint64_t> SinkClient::acknowledged() const {
  std::vector<std::uint64_t> numbers;
  for (const Delivery& delivery : deliveries_)
    if (delivery.isUsual && delivery.reply == Reply::Done) numbers.push_back(delivery.seq);
  return numbers;
}

// The receiver is checked here, before the sink's thread can continue.
void SinkClient::respond(Delivery& delivery, Reply reply, const std::string& text) {
  const std::string event = "event " + std::to_string(delivery.seq);
  if (delivery.answered.exchange(true)) return breach("the sink completed " + event + " twice");
  delivery.event.revoke();
  if (reply == Reply::Done && delivery.isUsual && receiver_->used() && !receiver_->isBinaryFile()) {
    if (hasArrived(delivery))
      mustArrive_ = true;
    else if (mustArrive_)
      breach("the sink acknowledged " + event + ", and the receiver has not taken it");
  }
  instance_.post([&delivery, reply, text] {
    delivery.reply = reply;
    delivery.text = text;
  });
}

void SinkClient::callSimple(Delivery& delivery) {
  ck_error error = makeError(CK_OK, "");
  const InCall call("deliver");
  const ck_status status = simple_->deliver(instance_.self(), delivery.event.abi(), &error);
  if (status < CK_OK || status > CK_FATAL) breach("deliver returned " + statusName(status));
  respond(delivery, replyOf(status), responseText(status, error));
}

const Delivery& SinkClient::begin(const TestEvent::Plan& plan) {
  std::unique_lock lock(mutex_);
  Delivery& delivery = deliveries_.emplace_back(plan, nodeAddress_);
  const std::uint64_t batch = deliveries_.size();
  lock.unlock();
  if (simple_ != nullptr) {
    threads_.emplace_back([this, &delivery] { callSimple(delivery); });
    return delivery;
  }
  const InCall call("deliver");
  if (const ck_status status = async_->deliver(instance_.self(), delivery.event.abi(), 1, batch);
      status != CK_OK)
    respond(delivery, replyOf(status), statusName(status));
  return delivery;
}

const Delivery& SinkClient::await(const Delivery& delivery) {
  instance_.loop().await([&] { return delivery.reply != Reply::None; },
                         "the result for event " + std::to_string(delivery.seq));
  return delivery;
}

const Delivery& SinkClient::deliver(const TestEvent::Plan& plan) {
  if (receiver_->used() && !stuck_) return insist(plan);
  TestEvent::Plan once = plan;
  once.deadline = nextDeadline();
  const Delivery& delivery = await(begin(once));
  stuck_ = delivery.reply == Reply::Again;
  return delivery;
}

// The time for retries begins after the first attempt, unless that attempt has already reached its deadline.
const Delivery& SinkClient::insist(TestEvent::Plan plan) {
  Loop& loop = instance_.loop();
  for (std::uint64_t end = 0;; ++plan.attempt) {
    plan.deadline = nextDeadline();
    const Delivery& delivery = await(begin(plan));
    const bool isLast = loop.now() >= (end != 0 ? end : plan.deadline);
    stuck_ = delivery.reply == Reply::Again;
    if (!stuck_ || isLast) return delivery;
    if (end == 0) end = loop.in(loop.timeout() / 15);
    loop.runFor(kRetryPause);
  }
}

std::vector<Delivery*> SinkClient::callBatch(const ck_sink_batch_1& table,
                                             std::span<const TestEvent::Plan> plans) {
  std::vector<Delivery*> batch;
  std::vector<const ck_event*> events;
  for (TestEvent::Plan plan : plans) {
    plan.deadline = batch.empty() ? nextDeadline() : events.front()->deadline;
    batch.push_back(&deliveries_.emplace_back(plan, nodeAddress_));
    events.push_back(batch.back()->event.abi());
  }
  threads_.emplace_back([this, &table, batch, events] {
    ck_error error = makeError(CK_OK, "");
    std::uint64_t done = 0;
    const InCall call("deliver");
    const ck_status status = table.deliver(instance_.self(), events.data(), events.size(), &done, &error);
    for (std::size_t i = 0; i < batch.size(); ++i)
      respond(*batch[i], i < done ? Reply::Done : replyOf(status), responseText(status, error));
  });
  await(*batch.back());
  return batch;
}

void SinkClient::deliverBatch() {
  const void* offered = simple_ != nullptr ? instance_.find(CK_SINK_BATCH) : nullptr;
  if (offered == nullptr || offered == simple_) return;
  const auto& table = instance_.table<ck_sink_batch_1>(CK_SINK_BATCH, sizeof(ck_sink_batch_1));
  const std::uint32_t count = std::min(table.max_events(instance_.self()), 10U);
  if (count < 2) return;
  std::vector<TestEvent::Plan> plans(count);
  std::ranges::generate(plans, [this] { return nextEvent(); });
  for (std::span<const TestEvent::Plan> rest = plans; !rest.empty();) {
    const std::vector<Delivery*> batch = callBatch(table, rest);
    const auto done = static_cast<std::size_t>(std::ranges::count(batch, Reply::Done, &Delivery::reply));
    if (done < batch.size() && (done == 0 || batch.back()->reply != Reply::Again))
      return breach("the sink completed a batch with " + batch.back()->text);
    rest = rest.subspan(done);
  }
}

Delivery& SinkClient::named(const char* upcall, std::uint64_t batch, std::uint64_t seq) {
  const std::lock_guard lock(mutex_);
  if (batch == 0 || batch > deliveries_.size())
    fail(std::string(upcall) + " names the batch " + std::to_string(batch) +
         ", which the sink was not given");
  Delivery& delivery = deliveries_[batch - 1];
  if (seq < delivery.seq)
    breach(std::string(upcall) + " names event " + std::to_string(seq) + ", and its batch has event " +
           std::to_string(delivery.seq));
  return delivery;
}

void SinkClient::ackUpcall(void* cx, std::uint64_t batch, std::uint64_t uptoSeq) noexcept {
  if (auto* client = Instance::ownerOf<SinkClient>(cx, "ack", Thread::Any))
    client->respond(client->named("ack", batch, uptoSeq), Reply::Done, "ack");
}

void SinkClient::nackUpcall(void* cx, std::uint64_t batch, std::uint64_t seq, std::uint32_t disposition,
                            const ck_error* why) noexcept {
  auto* client = Instance::ownerOf<SinkClient>(cx, "nack", Thread::Any);
  if (client == nullptr) return;
  if (disposition > CK_NACK_DEAD_LETTER)
    return breach("nack has the unknown disposition " + std::to_string(disposition));
  constexpr Reply replies[] = {Reply::Again, Reply::Dropped, Reply::DeadLetter};
  constexpr const char* names[] = {"CK_NACK_RETRY", "CK_NACK_DROP", "CK_NACK_DEAD_LETTER"};
  client->respond(client->named("nack", batch, seq), replies[disposition],
                  names[disposition] + (why != nullptr ? " (" + messageOf(*why) + ")" : ""));
}

void SinkClient::stop() {
  stopped_ = true;
  Loop& loop = instance_.loop();
  if (async_ != nullptr) {
    instance_.stop([&](ck_token token) {
      async_->stop(instance_.self(), loop.in(std::chrono::milliseconds(200)), token);
    });
    return;
  }
  if (CK_HAS(simple_, cancel)) {
    const InCall call("cancel");
    simple_->cancel(instance_.self());
  }
  loop.await(
      [&] {
        return std::ranges::none_of(deliveries_,
                                    [](const Delivery& one) { return one.reply == Reply::None; });
      },
      "deliver to return at the end of the sink");
  for (std::thread& thread : threads_) thread.join();
}

}  // namespace clusterkit::kit
