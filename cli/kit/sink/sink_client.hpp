// A sink under test, with its receiver.
#pragma once

#include <clusterkit/sink.h>

#include <atomic>
#include <cstdint>
#include <deque>
#include <mutex>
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
  explicit Delivery(const TestEvent::Plan& plan)
      : seq(plan.seq), isUsual(plan.type == TestEvent::Plan().type), event(plan) {}

  const std::uint64_t seq;
  const bool isUsual;  // It is false for an event of an unknown type, which a sink may leave out.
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
  Receiver& receiver() { return receiver_; }
  // Returns whether stop() can interrupt a delivery.
  bool canEndDelivery() const { return simple_ == nullptr || CK_HAS(simple_, cancel); }

  // Delivers one event, and returns true if the sink acknowledges it without ever passing it on. Otherwise,
  // the receiver must have every event that is acknowledged from now on.
  bool filtersEvents();
  // Returns the plan of an ordinary event with the next sequence number.
  TestEvent::Plan nextEvent();
  // Starts a delivery without waiting for it.
  const Delivery& begin(const TestEvent::Plan& plan);
  // Runs the loop until the delivery has a result. Fails the rule after the loop's timeout.
  const Delivery& await(const Delivery& delivery);
  // Delivers the event, and repeats it while the sink asks for that, up to attempt 5. Returns the last
  // delivery.
  const Delivery& deliver(TestEvent::Plan plan);
  // Delivers one batch of new events, and returns its size, or 0 if the sink takes no batches. Fails the rule
  // unless the sink acknowledges it.
  std::uint64_t deliverBatch();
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
  void start();
  bool hasArrived(const Delivery& delivery) const;  // [any]

  Receiver receiver_;
  std::mutex mutex_;
  std::deque<Delivery> deliveries_;  // Batch n is at index n - 1.
  std::vector<std::thread> threads_;
  std::uint64_t lastSeq_ = 0;
  bool stopped_ = false;
  std::atomic<bool> mustArrive_{false};
  Instance instance_;
  const ck_sink_simple_1* simple_ = nullptr;  // Exactly one of these two tables is set.
  const ck_sink_1* async_ = nullptr;
};

}  // namespace clusterkit::kit
