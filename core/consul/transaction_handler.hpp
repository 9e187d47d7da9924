// /v1/txn: rehearses a transaction, proposes it, and begins again when another write came between.
#pragma once

#include <memory>

#include "api/common/router.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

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
