#include "api/common/state_feed.hpp"

#include <algorithm>
#include <array>
#include <bitset>
#include <chrono>
#include <tuple>
#include <utility>

#include "api/common/subjects.hpp"
#include "cluster/codec/event_codec.hpp"
#include "cluster/fields/big_endian_key.hpp"

namespace clusterkit::http {
namespace {

// A larger change wakes all waiters, which bounds the time that it takes from the node loop.
constexpr std::size_t kMaxChangedSubjects = 4096;

using SubjectList = std::vector<std::string>;

// If any of these differs, every waiter has to look. A snapshot, a restore and a new setting replace the
// facts.
auto commonPartsOf(const ClusterState& state, std::shared_ptr<const Membership> membership,
                   const facade::Lineage& lineage) {
  return std::tuple(state.facts, state.level, state.leader, state.tokens.hash(), accessModeOf(state),
                    std::move(membership), lineage.oldCopy, lineage.secondCluster);
}

// Each of these topics has one subject, which has changed if the number differs.
auto versionsOf(const ClusterState& state) {
  return std::to_array<std::pair<Topic, std::uint64_t>>(
      {{Topic::Map, state.topologyIndex.value},
       {Topic::Map, state.mapChanges.newest().value},
       {Topic::Catalog, state.serviceIndex.checkedAt.value},
       {Topic::ServiceList, state.serviceIndex.listedAt.value},
       {Topic::SessionList, state.sessionsChangedAt.value},
       {Topic::Queries, state.queryIndex.changedAt.value},
       {Topic::UserEvents, state.userEvents.hash()}});
}

WallTime firstExpiryAfter(WallTime now, const AccessTokens& tokens) {
  WallTime first = WallTime::max();
  const auto consider = [&](WallTime expiry) { first = expiry > now ? std::min(first, expiry) : first; };
  for (const auto& token : tokens) {
    consider(token.value.expiresAt);
    for (const FormerSecret& former : token.value.formerSecrets) consider(former.expiresAt);
  }
  return first;
}

void addSubjectsOfEvents(const ClusterState& state, EventSeq first, SubjectList& subjects) {
  static const std::size_t kValueType = EventBody(ValueChange()).index();
  static const std::size_t kSessionType = EventBody(SessionChange()).index();
  std::bitset<std::variant_size_v<EventKinds>> added;
  for (EventSeq seq = first; seq < state.nextEvent; ++seq.value) {
    const std::size_t type = state.events.typeOf(seq);
    if (!added[type]) subjects.push_back(eventTypeSubject(type));
    added.set(type);
    if (type != kValueType && type != kSessionType) continue;
    const ClusterEvent event = decodeEvent(state.events.recordOf(seq));
    subjects.push_back(type == kValueType
                           ? subjectOf(Topic::Value, std::get<ValueChange>(event.body).key)
                           : subjectOf(Topic::Session, std::get<SessionChange>(event.body).session));
  }
}

template <class Value, class SubjectOfKey>
void addChangedKeys(const PersistentMap<Value>& before, const PersistentMap<Value>& after,
                    SubjectList& subjects, const SubjectOfKey& subjectOfKey) {
  after.forEachChangeSince(before, [&](const auto* from, const auto* to) {
    if (subjects.size() <= kMaxChangedSubjects) subjects.push_back(subjectOfKey((to ? to : from)->key));
  });
}

}  // namespace

// Seen holds the parts of a state that the next one is compared with. It keeps no values alive.
struct StateFeed::Seen {
  Seen(const ClusterState& state, std::shared_ptr<const Membership> membership,
       const facade::Lineage& lineage)
      : common(commonPartsOf(state, std::move(membership), lineage)),
        versions(versionsOf(state)),
        index(state.appliedIndex),
        nextEvent(state.nextEvent),
        services(state.serviceIndex.changedAt),
        groups(state.groups),
        workers(state.workers) {}

  // Returns whether `state` still tells what has changed since this one.
  bool isTracedBy(const ClusterState& state) const {
    return state.oldestEvent() <= nextEvent && nextEvent <= state.nextEvent &&
           state.nextEvent.value - nextEvent.value <= kMaxChangedSubjects &&
           state.consulIndex.recentSince <= index;
  }

  SubjectList subjectsChangedIn(const ClusterState& state) const {
    SubjectList subjects;
    const auto newVersions = versionsOf(state);
    for (std::size_t i = 0; i < versions.size(); ++i)
      if (newVersions[i] != versions[i]) subjects.push_back(subjectOf(versions[i].first));
    addSubjectsOfEvents(state, nextEvent, subjects);
    if (state.consulIndex.changedAt > index)
      for (auto at = state.consulIndex.recent.from(BigEndianKey(index.value + 1)); at; ++at)
        subjects.push_back(subjectOf(Topic::ConsulValue, at->value));
    // A key of the services may be a lostSpellingKey(), which is a name and a NUL.
    addChangedKeys(services, state.serviceIndex.changedAt, subjects,
                   [](std::string_view key) { return serviceSubject(key.substr(0, key.find('\0'))); });
    addChangedKeys(groups, state.groups, subjects,
                   [](std::string_view key) { return subjectOf(Topic::Group, key); });
    addChangedKeys(workers, state.workers, subjects,
                   [](std::string_view key) { return subjectOf(Topic::Worker, key); });
    return subjects;
  }

  decltype(commonPartsOf(std::declval<ClusterState>(), {}, {})) common;
  decltype(versionsOf(std::declval<ClusterState>())) versions;
  LogIndex index;
  EventSeq nextEvent;
  PersistentMap<LogIndex> services;
  PersistentMap<Group> groups;
  PersistentMap<WorkerRecord> workers;
};

StateFeed::StateFeed(const facade::StateReader& reader, const facade::LocalNode& local)
    : reader_(reader), local_(local) {}

StateFeed::~StateFeed() = default;

Changes StateFeed::next() {
  const auto state = reader_.state();
  const std::unique_ptr<const Seen> before =
      std::exchange(seen_, std::make_unique<const Seen>(*state, reader_.membership(), local_.lineage()));
  const WallTime now = std::chrono::time_point_cast<WallTime::duration>(std::chrono::system_clock::now());
  Changes changes{.position = FeedPosition{state->facts->id.value, state->nextEvent.value - 1}};
  if (!before || before->common != seen_->common || now >= nextExpiry_) {
    nextExpiry_ = firstExpiryAfter(now, state->tokens);
  } else if (!local_.isStalled() && before->isTracedBy(*state)) {
    SubjectList subjects = before->subjectsChangedIn(*state);
    changes.concernsAll = subjects.size() > kMaxChangedSubjects;
    if (!changes.concernsAll) changes.subjects = std::move(subjects);
  }
  return changes;
}

void StateFeed::forget() { seen_.reset(); }

void wakeOnChanges(const facade::Cluster& cluster, const HttpServer& server) {
  cluster.reader.onChanges(&server,
                           server.signaller(std::make_shared<StateFeed>(cluster.reader, cluster.local)));
}

}  // namespace clusterkit::http
