// An event for a sink under test. Its bytes end at a page that nobody may read, and after revoke() nobody may read
// them either: a sink that reads too far or too late crashes at once.
#pragma once

#include <clusterkit/sink.h>

#include <cstddef>
#include <cstdint>
#include <string>

namespace clusterkit::kit {

class TestEvent {
 public:
  struct Plan {
    std::uint64_t seq = 1;
    std::uint32_t attempt = 1;
    std::uint64_t deadline = 0;
    std::string type = "node_join";
    std::string note = {};  // a further field of the JSON
  };

  explicit TestEvent(const Plan& plan);
  ~TestEvent();
  TestEvent(const TestEvent&) = delete;
  TestEvent& operator=(const TestEvent&) = delete;

  const ck_event* abi() const { return abi_; }
  void revoke();  // [any]

  // The subject, which also stands in the JSON: the receiver knows an event by it.
  static std::string subjectOf(std::uint64_t seq);

 private:
  char* memory_;
  std::size_t size_;
  const ck_event* abi_;
};

}  // namespace clusterkit::kit
