// Which of several nodes a client asks: always the same one, and the next one when it fails. Pure. One thread.
#pragma once

#include <clusterkit/types.hpp>
#include <vector>

namespace clusterkit {

class Rotation {
 public:
  // A node that did not answer is asked again after this time, or when no other one is left.
  static constexpr Duration kRest = std::chrono::seconds(5);

  explicit Rotation(std::size_t nodes) : restsUntil_(nodes) {}  // at least one

  std::size_t choose(MonotonicTime now);
  void silent(std::size_t node, MonotonicTime now);  // it did not answer
  void moveOn(std::size_t node);                     // it answers, but another one may know more

 private:
  std::size_t current_ = 0;
  std::vector<MonotonicTime> restsUntil_;
};

}  // namespace clusterkit
