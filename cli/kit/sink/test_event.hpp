// An event for a sink under test.
#pragma once

#include <clusterkit/sink.h>

#include <cstddef>
#include <cstdint>
#include <string>

namespace clusterkit::kit {

// TestEvent holds a ck_event in memory that ends at an unreadable page. A sink that reads too far, or after
// revoke(), therefore crashes at once.
class TestEvent {
 public:
  struct Plan {
    std::uint64_t seq = 1;
    std::uint32_t attempt = 1;
    // The deadline is a time of the loop; 0 means none.
    std::uint64_t deadline = 0;
    // The types sink_start, gap and service_change have their own fields, and others those of node_join.
    std::string type = "node_join";
    std::string note = {};  // If it is not empty, it becomes an extra field of the JSON.
  };

  // Every address in the event is `nodeAddress`, a HOST:PORT. Throws std::system_error if the memory cannot
  // be mapped.
  TestEvent(const Plan& plan, const std::string& nodeAddress);
  ~TestEvent();
  TestEvent(const TestEvent&) = delete;
  TestEvent& operator=(const TestEvent&) = delete;

  const ck_event* abi() const { return abi_; }
  void revoke();  // Makes the whole event unreadable. [any]

  // Returns the subject of an ordinary event. It is also in the JSON, so the receiver recognizes the event.
  static std::string subjectOf(std::uint64_t seq);

 private:
  char* memory_;
  std::size_t size_;
  const ck_event* abi_;
};

}  // namespace clusterkit::kit
