// Workers that keep their tasks until the test runs them. It shows which work has left the loop.
#pragma once

#include <utility>
#include <vector>

#include "runtime/event_loop.hpp"

namespace clusterkit::test {

class HeldWorkers final : public Workers {
 public:
  bool tryRun(Task work) override {
    tasks_.push_back(std::move(work));
    return true;
  }
  std::size_t held() const { return tasks_.size(); }
  void runAll() {
    for (Task& task : std::exchange(tasks_, {})) task();
  }

 private:
  std::vector<Task> tasks_;
};

}  // namespace clusterkit::test
