#include "cluster/model/owner_history.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace clusterkit {

// WordOrNone is a field for an enum that may also be 0.
template <int number, auto member>
struct WordOrNone : fields::Word<number, member> {
  static FeatureLevel level(const auto&) { return 0; }
};

struct StoredOwners : PastOwners {};
auto tableOf(fields::Type<StoredOwners>)
    -> fields::Table<fields::Varint<1, &PastOwners::at>, fields::Varint<2, &PastOwners::index>,
                     fields::Varint<3, &PastOwners::epoch>, fields::Message<4, &PastOwners::owners>,
                     WordOrNone<5, &PastOwners::mark>, WordOrNone<6, &PastOwners::reason>,
                     WordOrNone<7, &PastOwners::trigger>, fields::Data<8, &PastOwners::triggerNode>>;

struct OwnerChanges {
  std::vector<StoredOwners> changes;
};
auto tableOf(fields::Type<OwnerChanges>) -> fields::Table<fields::Message<1, &OwnerChanges::changes>>;

namespace {

// Returns the bytes of the first `count` changes.
std::string_view firstChanges(std::string_view changes, std::size_t count) {
  fields::Input in(changes);
  std::size_t length = 0;
  for (std::string_view one; count > 0 && !in.isAtEnd(); --count) {
    in.readTag();
    if (!in.readBytes(one)) break;
    length = static_cast<std::size_t>(one.data() - changes.data()) + one.size();
  }
  return changes.substr(0, length);
}

std::vector<PastOwners> decodedChanges(std::string_view bytes) {
  OwnerChanges all;
  if (!fields::decode(bytes, all)) return {};
  return {std::make_move_iterator(all.changes.begin()), std::make_move_iterator(all.changes.end())};
}

}  // namespace

std::string_view reasonOf(const PastOwners& change) {
  switch (change.mark) {
    case HistoryMark::None: return toString(change.reason);
    case HistoryMark::Upgrade: return "upgrade";
    case HistoryMark::Restore: return "restore";
  }
  return {};
}

std::vector<PastOwners> changesIn(const OwnerHistory& history) { return decodedChanges(history.changes); }

std::optional<PastOwners> newestIn(const OwnerHistory& history) {
  std::vector<PastOwners> newest = decodedChanges(firstChanges(history.changes, 1));
  if (newest.empty()) return std::nullopt;
  return std::move(newest.front());
}

OwnerHistory withChange(const OwnerHistory& history, const PastOwners& change) {
  std::string_view older = history.changes;
  if (const auto newest = newestIn(history); newest && newest->index == change.index)
    older.remove_prefix(firstChanges(older, 1).size());
  older = firstChanges(older, kKeptOwnerChanges - 1);
  const std::string first = fields::encode(OwnerChanges{{StoredOwners{change}}});
  std::string all;
  all.reserve(first.size() + older.size());
  all.append(first).append(older);
  return {history.partition, std::move(all), history.rollbackIndex, history.rolledBackAt};
}

OwnerHistory withDatesUpTo(const OwnerHistory& history, WallTime limit) {
  OwnerChanges all;
  for (PastOwners& change : changesIn(history)) {
    change.at = std::min(change.at, limit);
    all.changes.push_back({std::move(change)});
  }
  return {history.partition, fields::encode(all), history.rollbackIndex,
          std::min(history.rolledBackAt, limit)};
}

bool fits(const PersistentMap<OwnerHistory>::Entry& entry) {
  const std::vector<PastOwners> changes = changesIn(entry.value);
  return !changes.empty() && changes.size() <= kKeptOwnerChanges &&
         std::ranges::none_of(changes, [](const PastOwners& change) { return reasonOf(change).empty(); });
}

}  // namespace clusterkit
