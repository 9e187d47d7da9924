// A sink under test, of either interface, with its receiver. It fails the rule when the sink acknowledges an event that
// the receiver does not have.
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

enum class Reply : std::uint8_t { None, Done, Again, Dropped, DeadLetter };

struct Delivery {
  explicit Delivery(const TestEvent::Plan& plan)
      : seq(plan.seq), isUsual(plan.type == TestEvent::Plan().type), event(plan) {}

  const std::uint64_t seq;
  const bool isUsual;  // a sink may leave out an event whose type it does not know
  TestEvent event;
  std::atomic<bool> answered{false};
  Reply reply = Reply::None;  // [loop]
  std::string text;           // [loop] what the sink has answered, for people
};

class SinkClient {
 public:
  explicit SinkClient(Trial& trial, const ck_component* component = nullptr, int node = 1);  // started
  ~SinkClient();

  static void checkTables(const Instance& instance);
  Receiver& receiver() { return receiver_; }
  bool canEndDelivery() const { return simple_ == nullptr || CK_HAS(simple_, cancel); }

  TestEvent::Plan nextEvent();
  const Delivery& begin(const TestEvent::Plan& plan);
  const Delivery& await(const Delivery& delivery);
  // Repeats the event while the sink asks for that, a few times. Returns the last delivery.
  const Delivery& deliver(TestEvent::Plan plan);
  void probe();
  // Ends deliveries that are under way, as a node does.
  void stop();

 private:
  static void ackUpcall(void* cx, std::uint64_t batch, std::uint64_t uptoSeq) noexcept;
  static void nackUpcall(void* cx, std::uint64_t batch, std::uint64_t seq, std::uint32_t disposition,
                         const ck_error* why) noexcept;
  static constexpr ck_sink_host_1 kUpcalls{sizeof(ck_sink_host_1), 0, ackUpcall, nackUpcall};
  Delivery& named(const char* upcall, std::uint64_t batch, std::uint64_t seq);
  void answer(Delivery& delivery, Reply reply, const std::string& text);  // [any]
  void callSimple(Delivery& delivery);
  void start();

  Receiver receiver_;
  std::mutex mutex_;
  std::deque<Delivery> deliveries_;  // by batch, from 1
  std::vector<std::thread> threads_;
  std::uint64_t lastSeq_ = 0;
  bool stopped_ = false;
  Instance instance_;
  const ck_sink_simple_1* simple_ = nullptr;  // one of these two
  const ck_sink_1* async_ = nullptr;
};

}  // namespace clusterkit::kit
