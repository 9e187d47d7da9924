// Waiting for the one answer of a call to the node's API. [any thread but the node loop]
#pragma once

#include <clusterkit/node.hpp>
#include <future>
#include <memory>
#include <utility>

#include "facade/cluster.hpp"

namespace clusterkit {

// The node loop always answers within the call's own deadline.
template <class T>
class Answered {
 public:
  // Only the callback holds the promise: when it is dropped unanswered, because the node stops, wait() ends
  // too.
  facade::Callback<T> callback() {
    auto promise = std::make_shared<std::promise<facade::Answer<T>>>();
    future_ = promise->get_future();
    return
        [promise = std::move(promise)](facade::Answer<T> answer) { promise->set_value(std::move(answer)); };
  }
  // Throws NodeError for a failure.
  T wait() {
    facade::Answer<T> answer = facade::Failure{facade::FailureKind::Unknown, "the node stopped"};
    try {
      answer = future_.get();
    } catch (const std::future_error&) {
      // dropped: what was asked may have been done
    }
    if (!answer) {
      const bool unknown = answer.failure().kind == facade::FailureKind::Unknown;
      throw NodeError(answer.failure().message, 0, unknown ? Applied::Unknown : Applied::No);
    }
    return std::move(answer.value());
  }

 private:
  std::future<facade::Answer<T>> future_;
};

}  // namespace clusterkit
