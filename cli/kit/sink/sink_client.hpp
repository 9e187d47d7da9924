// A sink under test, with its receiver.
#pragma once

#include <clusterkit/sink.h>

#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include "cli/kit/harness/instance.hpp"
#include "cli/kit/sink/receiver.hpp"
#include "cli/kit/sink/test_event.hpp"

namespace clusterkit::kit {

// The sink's result for an event. None means that there is no result yet.
enum class Reply : std::uint8_t { None, Done, Again, Dropped, DeadLetter };

// One attempt to deliver one event.
struct Delivery {
  Delivery(const TestEvent::Plan& plan, const std::string& nodeAddress)
      : seq(plan.seq), isUsual(plan.type == TestEvent::Plan().type), event(plan, nodeAddress) {}

  const std::uint64_t seq;
  const bool isUsual;  // It is false for an event of another type, which a sink may leave out.
  TestEvent event;
  std::atomic<bool> answered{false};
  Reply reply = Reply::None;  // [loop]
  std::string text;           // The sink's result as text, for messages. [loop]
};

// SinkClient drives a sink through either sink interface. Once an event has arrived at the receiver, it
// fails the rule if the sink acknowledges one that has not. Until then, the sink may be filtering them out.
// Use it on the loop's thread; the Trial must outlive it. A returned
// Delivery stays valid as long as the client.
class SinkClient {
 public:
  // Creates and starts the sink. A null `component` means the trial's.
  explicit SinkClient(Trial& trial, const ck_component* component = nullptr, int node = 1);
  ~SinkClient();

  static void checkTables(const Instance& instance);
  Receiver& receiver() { return *receiver_; }
  // Returns the receiver for a caller that looks at it after the sink has been destroyed.
  std::shared_ptr<const Receiver> keepReceiver() const { return receiver_; }
  // Returns whether the sink has asked for the address of its node.
  bool readsNode() const;
  // Returns whether stop() can interrupt a delivery.
  bool canEndDelivery() const { return simple_ == nullptr || CK_HAS(simple_, cancel); }

  // Delivers ordinary events until the sink acknowledges one, has given up three, or has asked for retries
  // for a few seconds. Returns the last delivery.
  const Delivery& deliverFirst();
  // Returns whether the receiver shows this acknowledged event soon. If it does, it must have every event
  // that is acknowledged from now on.
  bool passesOn(const Delivery& acknowledged);
  // Returns the sequence numbers of the ordinary events that the sink has acknowledged, in their order.
  std::vector<std::uint64_t> acknowledged() const;
  // Returns the plans of the events at which a sink reads the state, or none unless readsNode().
  std::vector<TestEvent::Plan> stateEvents();
  // Returns the plan of an ordinary event with the next sequence number.
  TestEvent::Plan nextEvent();
  // Starts a delivery without waiting for it.
  const Delivery& begin(const TestEvent::Plan& plan);
  // Runs the loop until the delivery has a result. Fails the rule after the loop's timeout.
  const Delivery& await(const Delivery& delivery);
  // Delivers the event as insist() does, but only once if the sink has no receiver, or if its previous event
  // has used up its attempts. Returns the last delivery.
  const Delivery& deliver(const TestEvent::Plan& plan);
  // Delivers the event, and repeats it for a few seconds while the sink asks for that. Returns the last
  // delivery.
  const Delivery& insist(TestEvent::Plan plan);
  // Delivers new events as a batch, if the sink takes batches, and repeats the rest while the sink makes
  // progress. Fails the rule unless the sink acknowledges all of them.
  void deliverBatch();
  // Calls the sink's `probe`, if it has one. An error fails the rule if the sink uses the receiver.
  void probe();
  // Stops the sink and ends the deliveries in progress, as a node does.
  void stop();

 private:
  static void ackUpcall(void* cx, std::uint64_t batch, std::uint64_t uptoSeq) noexcept;
  static void nackUpcall(void* cx, std::uint64_t batch, std::uint64_t seq, std::uint32_t disposition,
                         const ck_error* why) noexcept;
  static constexpr ck_sink_host_1 kUpcalls{sizeof(ck_sink_host_1), 0, ackUpcall, nackUpcall};
  // Returns the delivery that an upcall refers to. Fails the rule if there is none.
  Delivery& named(const char* upcall, std::uint64_t batch, std::uint64_t seq);
  void respond(Delivery& delivery, Reply reply, const std::string& text);  // [any]
  void callSimple(Delivery& delivery);
  // Delivers the events in one call, and returns their deliveries once those have their results.
  std::vector<Delivery*> callBatch(const ck_sink_batch_1& table, std::span<const TestEvent::Plan> plans);
  std::uint64_t nextDeadline() const;
  void start();
  bool hasArrived(const Delivery& delivery) const;  // [any]

  const std::shared_ptr<Receiver> receiver_;
  const std::string nodeAddress_;
  std::mutex mutex_;
  std::deque<Delivery> deliveries_;  // Batch n is at index n - 1.
  std::vector<std::thread> threads_;
  std::uint64_t lastSeq_ = 0;
  bool stopped_ = false;
  bool stuck_ = false;  // The sink has asked for a retry at the last attempt of its previous event.
  std::atomic<bool> mustArrive_{false};
  Instance instance_;
  const ck_sink_simple_1* simple_ = nullptr;  // Exactly one of these two tables is set.
  const ck_sink_1* async_ = nullptr;
};

}  // namespace clusterkit::kit
