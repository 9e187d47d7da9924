// Stores, replaces and deletes prepared queries. A query is also deleted when its session ends.
#include "base/text.hpp"
#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/quota/quotas.hpp"

namespace clusterkit {
namespace {

void eraseQuery(ApplyStep& step, const std::string& id) {
  const QueryPointer query = *step.state.queries.find(id);
  dropFromIndex(step.state.queryIndex, *query);
  step.state.queries.erase(query->id);
  step.state.queryIndex.changedAt = step.index;
}

std::optional<Outcome> whyNotSet(const ClusterState& state, const SetQuery& command) {
  const PreparedQuery& query = command.query;
  if (std::string fault = checkQuery(query); !fault.empty())
    return refused(OutcomeCode::InvalidArgument, std::move(fault));
  const auto* present = state.queries.findEntry(query.id);
  const bool isNew = present == nullptr;
  if (isNew && command.replaces) return refused(OutcomeCode::NotFound, "there is no query " + query.id);
  if (isNew && state.queries.size() >= kMaxQueries)
    return refused(OutcomeCode::QuotaExceeded, "a cluster may have 10000 prepared queries");
  if (auto refusal = beyondQuota(state, queryQuota(state), isNew ? 0 : present->weight, queryWeight(query)))
    return refusal;
  if (!query.session.empty() && state.sessions.find(query.session) == nullptr)
    return refused(OutcomeCode::NoSession, "there is no session " + query.session);
  if (query.name.empty() && !query.isTemplate) return std::nullopt;
  const QueryPointer* namesake = state.queryIndex.byName.find(lowered(query.name));
  if (namesake == nullptr) namesake = state.queries.find(lowered(query.name));
  if (namesake != nullptr && (*namesake)->id != query.id)
    return refused(OutcomeCode::NameTaken,
                   "query " + (*namesake)->id + " has the name " + inQuotes(query.name));
  return std::nullopt;
}

}  // namespace

void dropQueriesOf(ApplyStep& step, const std::string& session) {
  const std::string prefix = session + '\0';
  for (;;) {
    const auto next = step.state.queryIndex.bySession.from(prefix);
    if (!next || !next->key.starts_with(prefix)) return;
    eraseQuery(step, next->value);
  }
}

Outcome applyBody(ApplyStep& step, const SetQuery& command) {
  ClusterState& state = step.state;
  if (auto refusal = whyNotSet(state, command)) return *std::move(refusal);
  PreparedQuery query = command.query;
  query.createdAt = query.changedAt = state.queryIndex.changedAt = step.index;
  if (const QueryPointer* before = state.queries.find(query.id)) {
    query.createdAt = (*before)->createdAt;
    dropFromIndex(state.queryIndex, **before);
  }
  const auto record = std::make_shared<const PreparedQuery>(std::move(query));
  put(state.queries, step.seed(), record);
  addToIndex(state.queryIndex, record);
  return {};
}

Outcome applyBody(ApplyStep& step, const DeleteQuery& command) {
  if (step.state.queries.find(command.id) == nullptr)
    return refused(OutcomeCode::NotFound, "there is no query " + command.id);
  eraseQuery(step, command.id);
  return {};
}

}  // namespace clusterkit
