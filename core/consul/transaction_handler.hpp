// /v1/txn: plans a transaction on a copy of the state, proposes it, and retries if another write came in
// between.
#pragma once

#include <memory>

#include "api/common/router.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

// Its route runs on the HTTP loop, or on the render thread for a large body. `api` must outlive it.
class TransactionHandler {
 public:
  explicit TransactionHandler(const facade::Cluster& api) : api_(api) {}
  void addTo(http::Router& router);

 private:
  struct Transaction;
  void run(http::Call& call) const;
  void begin(http::Responder& responder, const std::shared_ptr<const Transaction>& transaction) const;
  void attempt(http::Responder& responder, const std::shared_ptr<const Transaction>& transaction) const;

  const facade::Cluster& api_;
};

}  // namespace clusterkit::consul
