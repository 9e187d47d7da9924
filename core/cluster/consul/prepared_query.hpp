// Consul's prepared queries. A query is a stored lookup of the healthy instances of a service, which clients
// execute by its name or id.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/persistent_map.hpp"
#include "cluster/fields/record_fields.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct ApplyStep;
struct Outcome;

inline constexpr std::size_t kMaxQueries = 10'000;
inline constexpr std::size_t kMaxQueryBytes = 4096;  // The limit is for the encoded record.

struct PreparedQuery {
  std::string id;
  // The name is unique, ignoring case. If it is empty, the query has no name, or is the template for all
  // names.
  std::string name = {};
  std::string session = {};  // The query is deleted when this session ends. Empty means never.
  // A template matches every name that begins with its own. Its strings from `service` on may contain
  // placeholders.
  bool isTemplate = false;
  std::string regexp = {};  // A template splits the requested name into parts with this expression.
  bool removeEmptyTags = false;

  std::string service = {};
  std::vector<std::string> tags = {};  // A leading "!" excludes the instances that have the tag.
  std::map<std::string, std::string> nodeMeta = {}, serviceMeta = {};
  std::vector<std::string> ignoredChecks = {};
  bool onlyPassing = false;
  std::string near = {};
  std::string dnsTtl = {};  // The text is kept as the client wrote it.

  // The failover targets for a query that finds nothing. A cluster is a single datacenter, so a failover
  // never finds anything either.
  std::uint32_t nearestDatacenters = 0;
  std::vector<std::string> datacenters = {};

  LogIndex createdAt = {}, changedAt = {};
};
using QueryPointer = std::shared_ptr<const PreparedQuery>;

// SetQuery creates a query, or replaces the query with the same id.
struct SetQuery {
  static constexpr std::string_view name = "set_query";
  static constexpr std::uint32_t since = 2;
  PreparedQuery query;
  bool replaces = false;  // If this is set, the query must already exist.
};
struct DeleteQuery {
  static constexpr std::string_view name = "delete_query";
  static constexpr std::uint32_t since = 2;
  std::string id;
};
Outcome applyBody(ApplyStep& step, const SetQuery& command);
Outcome applyBody(ApplyStep& step, const DeleteQuery& command);

// QueryIndex is derived from the queries, and is not part of a snapshot.
struct QueryIndex {
  // The keys of `byName` are in lower case. Only a template can have the empty name.
  PersistentMap<QueryPointer> byName;
  PersistentMap<std::string> bySession;  // It maps session + NUL + query id to the query id.
  // `changedAt` is the last change of any query. It is exact only since the snapshot that this node last
  // loaded.
  LogIndex changedAt;
};
// Adds a query to the index. Returns false if another query already had its name.
bool addToIndex(QueryIndex& index, const QueryPointer& query);
void dropFromIndex(QueryIndex& index, const PreparedQuery& query);

// Returns one line that says why the query is invalid, or an empty string if it may be stored.
std::string checkQuery(const PreparedQuery& query);

inline std::string keyOf(const QueryPointer& query) { return query->id; }
inline bool fits(const PersistentMap<QueryPointer>::Entry& query) { return checkQuery(*query.value).empty(); }

namespace fields {

auto tableOf(Type<PreparedQuery>)
    -> Table<Data<1, &PreparedQuery::id>, Data<2, &PreparedQuery::name>, Data<3, &PreparedQuery::session>,
             Varint<4, &PreparedQuery::isTemplate>, Data<5, &PreparedQuery::regexp>,
             Varint<6, &PreparedQuery::removeEmptyTags>, Data<7, &PreparedQuery::service>,
             Message<8, &PreparedQuery::tags>, Message<9, &PreparedQuery::nodeMeta>,
             Message<10, &PreparedQuery::serviceMeta>, Message<11, &PreparedQuery::ignoredChecks>,
             Varint<12, &PreparedQuery::onlyPassing>, Data<13, &PreparedQuery::near>,
             Data<14, &PreparedQuery::dnsTtl>, Varint<15, &PreparedQuery::nearestDatacenters>,
             Message<16, &PreparedQuery::datacenters>, Varint<17, &PreparedQuery::createdAt>,
             Varint<18, &PreparedQuery::changedAt>>;
auto tableOf(Type<SetQuery>) -> Table<Message<1, &SetQuery::query>, Varint<2, &SetQuery::replaces>>;
auto tableOf(Type<DeleteQuery>) -> Table<Data<1, &DeleteQuery::id>>;

}  // namespace fields
}  // namespace clusterkit
