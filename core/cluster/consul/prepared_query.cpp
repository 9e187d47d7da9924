#include "cluster/consul/prepared_query.hpp"

#include "base/text.hpp"
#include "base/utf8.hpp"

namespace clusterkit {
namespace {

bool isNamed(const PreparedQuery& query) { return query.isTemplate || !query.name.empty(); }

std::string keyAtSession(const PreparedQuery& query) { return query.session + '\0' + query.id; }

}  // namespace

bool addToIndex(QueryIndex& index, const QueryPointer& query) {
  if (!query->session.empty()) index.bySession.set(keyAtSession(*query), query->id, 0);
  return !isNamed(*query) || index.byName.set(lowered(query->name), query, 0);
}

void dropFromIndex(QueryIndex& index, const PreparedQuery& query) {
  index.bySession.erase(keyAtSession(query));
  if (isNamed(query)) index.byName.erase(lowered(query.name));
}

std::string checkQuery(const PreparedQuery& query) {
  if (query.id.empty()) return "a query needs an id";
  if (query.service.empty()) return "a query needs a service";
  if (!isUtf8(query.name)) return "the name of a query is UTF-8";
  PreparedQuery asked = query;  // The indexes are not counted, because apply sets them.
  asked.createdAt = asked.changedAt = {};
  if (fields::TableOf<PreparedQuery>::size(asked) > kMaxQueryBytes) return "a query may have 4 KiB";
  return {};
}

}  // namespace clusterkit
