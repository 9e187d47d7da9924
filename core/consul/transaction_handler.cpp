#include "consul/transaction_handler.hpp"

#include "api/common/api_answers.hpp"
#include "api/common/endpoint_call.hpp"
#include "api/common/list_size.hpp"
#include "consul/wire/errors.hpp"
#include "consul/wire/parameters.hpp"
#include "consul/wire/transaction.hpp"
#include "consul/writes.hpp"

namespace clusterkit::consul {
namespace {

constexpr std::size_t kTransactionBytes = 2 * 1024 * 1024;

void respondRolledBack(http::Responder& responder, const RolledBack& failure) {
  http::Response response = http::jsonResponse(errorsJson(failure));
  response.status = 409;
  responder.respond(std::move(response));
}

void respondToTransaction(const facade::Cluster& api, http::Responder& responder,
                          const std::shared_ptr<const TransactionPlan>& plan, LogIndex appliedAt) {
  http::Continuation write = [&api, plan, appliedAt](http::Responder& resumed) {
    resumed.respond(http::jsonResponse(resultsJson(*plan, appliedAt, *api.reader.state())));
  };
  std::size_t bytes = 0;
  for (const TransactionPlan::Result& result : plan->results) bytes += result.value.bytes.size();
  if (plan->results.size() > http::kMaxInlineEntries || bytes > http::kMaxInlineBytes)
    return responder.offload(std::move(write));
  responder.resume(std::move(write));
}

}  // namespace

struct TransactionHandler::Transaction {
  std::vector<Operation> operations;
  facade::WriteOptions options;  // one deadline for all attempts
};

void TransactionHandler::addTo(http::Router& router) {
  router.add({http::Method::put, "/v1/txn", http::RequiredAccess::write(AccessArea::Values),
              kTransactionBytes, http::offloadLargeBodies(api_, [this](http::Call& call) { run(call); })});
}

void TransactionHandler::run(http::Call& call) const {
  const bool stale = Parameters(call.request.query).consistency() == Parameters::Consistency::Local;
  const auto transaction =
      std::make_shared<const Transaction>(Transaction{parseOperations(call.request.body), optionsFor(call)});
  if (!stale || !onlyReads(transaction->operations)) return begin(call.responder, transaction);
  http::requireCluster(*api_.reader.state());
  attempt(call.responder, transaction);
}

void TransactionHandler::begin(http::Responder& responder,
                               const std::shared_ptr<const Transaction>& transaction) const {
  const MonotonicTime deadline = transaction->options.deadline;
  if (std::chrono::steady_clock::now() >= deadline)
    fail("others keep changing what the transaction reads; nothing was written, try again");
  const auto next = [this, transaction](http::Responder& kept, LogIndex) {
    kept.resume([this, transaction](http::Responder& resumed) { attempt(resumed, transaction); });
  };
  api_.proposer.readBarrier(deadline, http::withAnswer<LogIndex>(responder, next));
}

void TransactionHandler::attempt(http::Responder& responder,
                                 const std::shared_ptr<const Transaction>& transaction) const {
  auto tried = planTransaction(transaction->operations, *api_.reader.state());
  if (const auto* failure = std::get_if<RolledBack>(&tried)) return respondRolledBack(responder, *failure);
  const auto plan = std::make_shared<const TransactionPlan>(std::get<TransactionPlan>(std::move(tried)));
  if (!plan->writes) return respondToTransaction(api_, responder, plan, {});

  const auto finish = [this, transaction, plan](http::Responder& kept, const Outcome& outcome) {
    if (outcome.applied()) return respondToTransaction(api_, kept, plan, outcome.index);
    // The next plan shows whether a condition of the client has failed, or one that guards a read.
    if (outcome.code == OutcomeCode::VersionConflict) return begin(kept, transaction);
    if (outcome.code == OutcomeCode::UpgradeNeeded) fail(outcome.message);
    const ConsulChange& refused = plan->command.changes.at(outcome.version);
    respondRolledBack(
        kept, {plan->operationOf.at(outcome.version), reasonOf(refused, outcome, *api_.reader.state())});
  };
  if (plan->locks)
    facade::acquireLocks(api_, plan->command, transaction->options,
                         http::withAnswer<Outcome>(responder, finish));
  else
    api_.proposer.propose(plan->command, transaction->options, http::withAnswer<Outcome>(responder, finish));
}

}  // namespace clusterkit::consul
