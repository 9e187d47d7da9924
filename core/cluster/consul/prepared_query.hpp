// A stored question for the healthy instances of a service, which clients of Consul ask by its name or id.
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
inline constexpr std::size_t kMaxQueryBytes = 4096;  // encoded

struct PreparedQuery {
  std::string id;
  std::string name = {};     // unique in any case; empty: it has none, or is the template of all names
  std::string session = {};  // it ends with this one; empty: it stays
  // A template answers all names that begin with its own, and has placeholders in the texts from `service` on.
  bool isTemplate = false;
  std::string regexp = {};  // of a template: cuts the asked name into parts
  bool removeEmptyTags = false;

  std::string service = {};
  std::vector<std::string> tags = {};  // with "!" before it: an instance must not have it
  std::map<std::string, std::string> nodeMeta = {}, serviceMeta = {};
  std::vector<std::string> ignoredChecks = {};
  bool onlyPassing = false;
  std::string near = {};
  std::string dnsTtl = {};  // as the client wrote it

  // Where to ask when nothing is found. A cluster is one datacenter, so it finds nothing there either.
  std::uint32_t nearestDatacenters = 0;
  std::vector<std::string> datacenters = {};

  LogIndex createdAt = {}, changedAt = {};
};
using QueryPointer = std::shared_ptr<const PreparedQuery>;

// Creates one, or replaces that with its id.
struct SetQuery {
  static constexpr std::string_view name = "set_query";
  static constexpr std::uint32_t since = 2;
  PreparedQuery query;
  bool replaces = false;  // refused unless there is one
};
struct DeleteQuery {
  static constexpr std::string_view name = "delete_query";
  static constexpr std::uint32_t since = 2;
  std::string id;
};
Outcome applyBody(ApplyStep& step, const SetQuery& command);
Outcome applyBody(ApplyStep& step, const DeleteQuery& command);

// What follows from the queries.
struct QueryIndex {
  PersistentMap<QueryPointer> byName;    // in lower case; only templates can have the empty one
  PersistentMap<std::string> bySession;  // session, NUL and id -> id
  LogIndex changedAt;                    // known since this node's last snapshot
};
// False: another one has its name.
bool addToIndex(QueryIndex& index, const QueryPointer& query);
void dropFromIndex(QueryIndex& index, const PreparedQuery& query);

// Empty when the query may be stored, else one line that says what is wrong.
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
