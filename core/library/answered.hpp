// Waiting for the one answer of a call to the node's API. [any thread but the node loop]
#pragma once

#include <clusterkit/node.hpp>
#include <future>
#include <memory>
#include <utility>
#include <variant>

#include "facade/cluster_api.hpp"

namespace clusterkit {

// The node loop always answers within the call's own deadline.
template <class T>
class Answered {
 public:
  // Only the callback holds the promise: when it is dropped unanswered, because the node stops, wait() ends
  // too.
  http::Callback<T> callback() {
    auto promise = std::make_shared<std::promise<http::Answer<T>>>();
    future_ = promise->get_future();
    return [promise = std::move(promise)](http::Answer<T> answer) { promise->set_value(std::move(answer)); };
  }
  // Throws NodeError for a failure.
  T wait() {
    http::Answer<T> answer = http::Failure{http::FailureKind::Unknown, "the node stopped"};
    try {
      answer = future_.get();
    } catch (const std::future_error&) {
      // dropped: what was asked may have been done
    }
    if (const auto* failure = std::get_if<http::Failure>(&answer)) {
      const bool unknown = failure->kind == http::FailureKind::Unknown;
      throw NodeError(failure->message, 0, unknown ? Applied::Unknown : Applied::No);
    }
    return std::get<T>(std::move(answer));
  }

 private:
  std::future<http::Answer<T>> future_;
};

}  // namespace clusterkit
