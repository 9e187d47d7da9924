// Every replicated collection has a limit and a rule for restores. A new collection needs a row in kStated.
#include <array>
#include <functional>
#include <map>
#include <ostream>

#include "cluster/quota/older_events.hpp"
#include "cluster/quota/quota_fixture.hpp"

namespace clusterkit {
namespace {

// Says which records of a backup remain after a restore.
enum AtRestore : std::uint8_t {
  Kept,     // all, as they were
  Revised,  // all, but some say something else
  Thinned,  // some
  Dropped,  // none
};

void PrintTo(AtRestore fate, std::ostream* out) {
  *out << std::array{"Kept", "Revised", "Thinned", "Dropped"}.at(fate);
}

struct Limit {
  enum Unit : std::uint8_t { Records, Bytes } unit = Records;
  std::function<std::uint64_t(const ClusterState&)> most;
};
Limit records(std::uint64_t most) {
  return {Limit::Records, [most](const ClusterState&) { return most; }};
}
Limit within(Quota (*quota)(const ClusterState&)) {
  return {Limit::Bytes, [quota](const ClusterState& state) { return quota(state).most; }};
}
Limit remembered(std::uint64_t times) {
  return {Limit::Records,
          [times](const ClusterState& state) { return times * state.facts->idempotencyRetain; }};
}
const Limit kEachPartition{Limit::Records,
                           [](const ClusterState& state) { return state.facts->partitionCount; }};
const Limit kValueQuota{Limit::Bytes, [](const ClusterState& state) { return state.facts->valueQuotaBytes; }};
const Limit kEventBytes{Limit::Bytes, [](const ClusterState& state) { return roomForEvents(state, 0); }};
// Only a join creates a member, and a removed member never returns, so this grows with the cluster's history.
const Limit kEachFormerMember{Limit::Records,
                              [](const ClusterState& state) { return state.appliedIndex.value; }};

struct Stated {
  const char* name;
  Limit limit;
  AtRestore alone, withNodes;  // with one survivor, and with --keep-nodes
};

// By the field of the collection.
const std::map<int, Stated> kStated = {
    {2, {"nodes", records(kMaxNodes), Thinned, Kept}},
    {3, {"departed", records(1000), Kept, Kept}},
    {4, {"tombstones", kEachFormerMember, Kept, Kept}},
    {5, {"partitions", kEachPartition, Revised, Revised}},  // their epochs rise
    {6, {"pendingMoves", kEachPartition, Dropped, Kept}},
    {7, {"handoffs", kEachPartition, Dropped, Kept}},
    {8, {"values", kValueQuota, Kept, Kept}},
    {9, {"idempotency", remembered(1), Kept, Kept}},
    {10, {"retiredKeys", remembered(kRetiredKeysPerRecord), Kept, Kept}},
    {11, {"events", kEventBytes, Dropped, Dropped}},
    {12, {"sinkCursors", records(256), Kept, Kept}},
    {13, {"unproven", kEachPartition, Kept, Kept}},
    {16, {"copies", kEachPartition, Revised, Revised}},  // nobody is whole
    {17, {"tokens", within(tokenQuota), Kept, Kept}},
    {18, {"sessions", within(sessionQuota), Thinned, Thinned}},  // only holders that cannot expire stay
    {19, {"locks", within(lockQuota), Thinned, Thinned}},
    {20,
     {"services", within(serviceQuota), Thinned, Revised}},  // parked with their nodes; checks have no result
    {21, {"consulValues", kValueQuota, Kept, Kept}},
    {22, {"gatherings", kEachPartition, Revised, Revised}},         // open again
    {23, {"stores", records(kMaxNodes + 1000), Revised, Revised}},  // awaited
    {24, {"parkedServices", within(serviceQuota), Kept, Kept}},
    {25, {"groups", records(kMaxGroups), Revised, Revised}},  // they wait
    {26, {"workers", records(kMaxWorkers), Dropped, Dropped}},
    {27, {"groupPartitions", records(kMaxPartitionsOfAllGroups), Revised, Revised}},  // nobody holds them
    {28, {"pins", kEachPartition, Thinned, Kept}},            // they go with their nodes
    {29, {"queries", within(queryQuota), Thinned, Thinned}},  // they go with their sessions
    {30, {"userEvents", records(kKeptUserEvents), Kept, Kept}},
    {31, {"valueTtls", kValueQuota, Kept, Kept}},
    {35, {"ownerHistory", kEachPartition, Revised, Revised}},  // it tells of the restore
    {36, {"sourceAddresses", records(kMaxNodes), Dropped, Dropped}},
    {37, {"olderEvents", records(kMaxOlderEvents), Dropped, Dropped}},
};

struct Content {
  std::map<std::string, std::uint64_t> hashes;  // by key
  std::uint64_t bytes = 0;
};
template <class V>
Content contentOf(const PersistentMap<V>& collection) {
  Content content{{}, collection.weight()};
  for (const auto& entry : collection) content.hashes[entry.key] = entry.hash;
  return content;
}
Content contentOf(const EventWindow& events) {
  Content content{{}, events.weight()};
  for (std::uint64_t i = 0; i < events.size(); ++i)
    content.hashes[std::to_string(events.oldest().value + i)] = 0;
  return content;
}
Content contentOf(const std::shared_ptr<const PartitionMap>& map) {
  Content content;
  for (std::uint32_t p = 0; p < map->partitionCount(); ++p)
    content.hashes[std::to_string(p)] = map->epochOf(PartitionId(p)).value;
  return content;
}
std::map<int, Content> contentsOf(const ClusterState& state) {
  std::map<int, Content> all;
  Collections::forEach([&]<class Each>() { all[Each::field] = contentOf(state.*Each::member); });
  return all;
}

AtRestore fateOf(const Content& before, const Content& after) {
  std::size_t stay = 0, same = 0;
  for (const auto& [key, hash] : before.hashes) {
    const auto now = after.hashes.find(key);
    stay += now != after.hashes.end() ? 1 : 0;
    same += now != after.hashes.end() && now->second == hash ? 1 : 0;
  }
  if (stay < before.hashes.size()) return stay == 0 ? Dropped : Thinned;
  return same == stay ? Kept : Revised;
}

std::string keyNumber(std::size_t n) { return "k" + std::to_string(n); }

PreparedQuery queryNumber(std::size_t n, const std::string& session = "") {
  PreparedQuery query{sessionId({}, LogIndex(n + 1)), keyNumber(n), session};
  query.service = "web";
  query.tags.assign(1200, "t");
  return query;
}

CreateToken tokenNumber(std::size_t n) {
  const AccessRule rule{AccessArea::Values, AccessRight::Read, std::string(kMaxKeyBytes, 'p')};
  return {keyNumber(n), std::string(kSecretHashBytes, 'h'), std::vector(100, rule)};
}

class EachCollection : public QuotaFixture {
 protected:
  ClusterState withMovesAndAllThatClientsMake() {
    foundSmall(kNewestLevel, {.replicationFactor = 2, .idempotencyRetain = 1, .eventsRetain = 10});
    join(4);
    must(RemoveNode{member(4)});
    must(PinPrimary{PartitionId(3), "node-1"});
    must(PinPrimary{PartitionId(2), "node-2"});
    const Owners to{member(2), member(1)};
    const LogIndex begun = must(
        plan({{PartitionId(0), to}, {PartitionId(1), to}, {PartitionId(2), to}}, HandoffMode::Acknowledged));
    must(BeginMoves{begun, {PartitionId(0), PartitionId(1)}});
    must(FinishHandoffs{begun, {PartitionId(0)}});
    must(SetSinkCursor{{"audit", {EventSeq(1), {}}}});
    must(SetSourceAddresses{member(1), state().findNode(member(1))->spec.boot, {"fd00::91"}});
    addWhatClientsMake();
    return state();
  }

  void addWhatClientsMake() {
    for (const char* key : {"a", "b"})
      run(SetValue{key, std::string("v"), {}, {}, 1h}, Idempotency{key, {}, {}});
    must(ChangeConsulValues{{{ConsulChange::Kind::Set, "k"}}});
    must(tokenNumber(0));
    const std::string expiring = session({.ttl = 10s});
    must(AcquireLock{"job", "", expiring});
    must(AcquireLock{"other", "", session()});
    must(SetQuery{queryNumber(0)});
    must(SetQuery{queryNumber(1, expiring)});
    must(FireUserEvent{{"id", "deploy"}});
    for (const char* node : {"node-1", "node-2"}) {
      ServiceRecord service = serviceOf(node, "web");
      service.checks[0].spec.interval = 10s;
      service.checks[0].status = CheckStatus::Passing;
      must(RegisterService{service});
    }
    ServiceRecord configured = serviceOf("node-1", "configured");
    configured.fixed = true;
    must(RegisterService{configured});
    must(DeregisterService{"node-1", "configured"});
    must(ReportWorker{"mail", "ann", "1", 2});
    must(AssignPartitions{"mail", {{"partition-0", "ann"}}});
  }

  // The stores have told what they have after an earlier restore, and one of them is copying.
  ClusterState withApplications() {
    found(0x11);
    for (const int number : {1, 2, 3, 4}) start(number);
    move(1, 2);
    write();
    restore(ClusterState(state()), 1, {.keepsNodes = true});
    for (const int number : {1, 2, 3, 4}) start(number);
    startWiped(2);
    return state();
  }

  static ClusterState restored(const ClusterState& backup, bool keepsNodes) {
    return restoredState(backup, {*nextGeneration(backup.facts->id, 7),
                                  backup.findNode("node-1")->spec.member,
                                  {},
                                  {},
                                  backup.lastStamp,
                                  {.keepsNodes = keepsNodes}});
  }

  // Runs `next` until it is refused, or `times`: by then the collection is near its limit, and not beyond it.
  void fill(int field, std::size_t times, const std::function<Outcome(std::size_t)>& next) {
    const Stated& stated = kStated.at(field);
    Outcome outcome;
    for (std::size_t n = 0; n < times && outcome.applied(); ++n) outcome = next(n);
    EXPECT_THAT(outcome.code, testing::AnyOf(OutcomeCode::Applied, OutcomeCode::QuotaExceeded))
        << outcome.message;
    const Content content = contentsOf(state()).at(field);
    const std::uint64_t used = stated.limit.unit == Limit::Bytes ? content.bytes : content.hashes.size();
    EXPECT_LE(used, stated.limit.most(state())) << stated.name;
    EXPECT_GT(used, stated.limit.most(state()) / 2) << stated.name;
    foundSmall();
  }
};

TEST_F(EachCollection, HasAStatedLimitAndFate) {
  const std::map<int, Content> all = contentsOf(ClusterState());
  for (const auto& [field, content] : all)
    EXPECT_TRUE(kStated.contains(field) && kStated.at(field).limit.most)
        << "state the limit of collection " << field
        << " and what a restore does to it, here and in docs/reference/limits.md";
  EXPECT_EQ(kStated.size(), all.size());
}

TEST_F(EachCollection, GoesThroughARestoreAsStated) {
  std::map<int, Stated> untried = kStated;
  for (const ClusterState& backup : {withMovesAndAllThatClientsMake(), withApplications()}) {
    const auto alone = contentsOf(restored(backup, false)), withNodes = contentsOf(restored(backup, true));
    for (const auto& [field, content] : contentsOf(backup)) {
      if (content.hashes.empty() || untried.erase(field) == 0) continue;
      const Stated& stated = kStated.at(field);
      EXPECT_EQ(fateOf(content, alone.at(field)), stated.alone) << stated.name;
      EXPECT_EQ(fateOf(content, withNodes.at(field)), stated.withNodes) << stated.name;
      EXPECT_TRUE(stated.limit.unit == Limit::Records || content.bytes > 0)
          << stated.name << " weighs nothing";
    }
  }
  for (const auto& [field, stated] : untried) ADD_FAILURE() << "no backup has something in " << stated.name;
}

// Each offers more than fits.
TEST_F(EachCollection, ThatClientsFillStaysWithinItsBytes) {
  const std::string large(100'000, 'v');
  foundSmall();
  fill(8, 20, [&](std::size_t n) { return run(SetValue{keyNumber(n), large, {}}); });
  fill(21, 20, [&](std::size_t n) {
    return run(ChangeConsulValues{{{ConsulChange::Kind::Set, keyNumber(n), large}}});
  });
  fill(31, 5000, [&](std::size_t n) { return run(SetValue{keyNumber(n), "", {}, {}, 1h}); });
  fill(20, 30, [&](std::size_t n) { return run(RegisterService{serviceOf("node-1", keyNumber(n), 60)}); });
  fill(11, 1300, [&](std::size_t n) { return run(RegisterService{serviceOf("node-1", "web", 60 + n % 2)}); });
  fill(17, 700, [&](std::size_t n) { return run(tokenNumber(n)); });
  fill(18, 400, [&](std::size_t) { return run(CreateSession{{.consulTtl = large}}); });
  fill(29, 700, [&](std::size_t n) { return run(SetQuery{queryNumber(n)}); });
  foundSmall(kNewestLevel, {});
  std::string holder;
  fill(19, 30'000, [&](std::size_t n) {
    if (n % 20 == 0) holder = session();
    return run(AcquireLock{std::string(500, 'k') + keyNumber(n), "", holder});
  });
}

TEST_F(EachCollection, ThatClientsFillStaysWithinItsNumber) {
  foundSmall();
  for (const int field : {9, 10})
    fill(field, 1200, [&](std::size_t n) {
      return run(SetValue{"k", "", {}}, Idempotency{keyNumber(n), {}, {}});
    });
  fill(12, 300, [&](std::size_t n) { return run(SetSinkCursor{{keyNumber(n), {EventSeq(1), {}}}}); });
  fill(30, 300, [&](std::size_t n) { return run(FireUserEvent{{keyNumber(n), "deploy"}}); });
  fill(25, 1100, [&](std::size_t n) { return run(SetGroup{keyNumber(n), 1}); });
  fill(26, 10'100, [&](std::size_t n) { return run(ReportWorker{keyNumber(n / 20), keyNumber(n), "1", 1}); });
  fill(27, 8, [&](std::size_t n) { return run(SetGroup{keyNumber(n), kMaxPartitionsOfGroup}); });
  fill(3, 1010, [&](std::size_t n) {
    const NodeSpec spec = newest(10'000 + static_cast<int>(n));
    run(AddNode{spec, {}});
    return run(RemoveNode{spec.member});
  });
}

}  // namespace
}  // namespace clusterkit
