// Turns an asynchronous call to the node's API into a blocking one.
#pragma once

#include <clusterkit/node.hpp>
#include <future>
#include <memory>
#include <utility>

#include "facade/cluster.hpp"

namespace clusterkit {

// Answered waits for the single result of one call. Use it on any thread except the node loop. It needs no
// timeout, because the loop always responds within the call's own deadline.
template <class T>
class Answered {
 public:
  // Returns the callback to pass to the API. Only the callback holds the promise, so wait() also ends if a
  // stopping node drops the callback.
  facade::Callback<T> callback() {
    auto promise = std::make_shared<std::promise<facade::Answer<T>>>();
    future_ = promise->get_future();
    return [promise = std::move(promise)](facade::Answer<T> response) {
      promise->set_value(std::move(response));
    };
  }
  // Blocks until the result arrives, and throws NodeError if it is a failure.
  T wait() {
    facade::Answer<T> response = facade::Failure{facade::FailureKind::Unknown, "the node stopped"};
    try {
      response = future_.get();
    } catch (const std::future_error&) {
      // The callback was dropped, so the outcome is unknown.
    }
    if (!response) {
      const bool unknown = response.failure().kind == facade::FailureKind::Unknown;
      throw NodeError(response.failure().message, 0, unknown ? Applied::Unknown : Applied::No);
    }
    return std::move(response.value());
  }

 private:
  std::future<facade::Answer<T>> future_;
};

}  // namespace clusterkit
