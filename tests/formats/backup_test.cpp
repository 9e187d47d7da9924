// A CLI must save the backups of a cluster that is newer than itself.
#include <gmock/gmock.h>

#include <fstream>
#include <map>

#include "cluster/apply/random_commands.hpp"
#include "cluster/codec/backup_hash.hpp"
#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/event_codec.hpp"
#include "cluster/codec/event_tables.hpp"
#include "cluster/codec/snapshot.hpp"
#include "cluster/codec/snapshot_format.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster/settings/cluster_options.hpp"
#include "cluster/settings/policy_options.hpp"
#include "formats/every_field.hpp"
#include "formats/record_list.hpp"

namespace clusterkit::formats {
namespace {

std::string backupOf(const ClusterState& state) {
  SnapshotWriter writer(state, SnapshotUse::Backup);
  std::string all;
  for (std::string piece; !(piece = writer.next(100)).empty();) all += piece;
  return all;
}

ClusterState readBackup(std::string_view backup) {
  auto result = readSnapshot(backup);
  if (const auto* error = std::get_if<SnapshotError>(&result)) throw std::runtime_error(error->message);
  return std::get<ClusterState>(std::move(result));
}

void appendVarint(std::string& out, std::uint64_t number) {
  for (; number >= 128; number >>= 7) out += static_cast<char>(number | 128);
  out += static_cast<char>(number);
}

class Backups : public testing::Test {
 protected:
  Backups() {
    std::ifstream file(CLUSTERKIT_FORMATS_DIR "/level-4-fields");
    for (std::string path, name; file >> path;) file >> highestField_[path] >> name;
  }

  // Drops the fields that version 0.5.0 skips.
  std::string knownFields(std::string_view message, const std::string& path) const {
    if (!highestField_.contains(path)) return std::string(message);
    std::string known;
    for (fields::Input in(message); !in.isAtEnd();) {
      const fields::Tag tag = in.readTag();
      std::string field;
      appendVarint(field, tag);
      std::uint64_t number = 0;
      if (std::string_view bytes; fields::typeIn(tag) == fields::WireType::Bytes && in.readBytes(bytes)) {
        const std::string inner = knownFields(bytes, path + std::to_string(fields::numberIn(tag)) + "/");
        appendVarint(field, inner.size());
        field += inner;
      } else if (fields::typeIn(tag) == fields::WireType::Varint && in.readVarint(number)) {
        appendVarint(field, number);
      } else if (in.readFixed64(number)) {
        field.append(reinterpret_cast<const char*>(&number), sizeof number);
      }
      if (fields::numberIn(tag) <= highestField_.at(path)) known += field;
    }
    return known;
  }

  void expectReadableAtBothLevels(const ClusterState& state) const {
    const std::string backup = backupOf(state);
    EXPECT_TRUE(writeSnapshot(readBackup(backup)) == writeSnapshot(state));
    std::string known(kSnapshotMagic);
    for (const std::string& record : recordsOf(backup.substr(kSnapshotMagic.size())))
      appendRecord(known, knownFields(record, "/"));
    const ClusterState older = readBackup(known);
    // What is left of a newer level now can only be an enumerator.
    FeatureLevel level = older.level;
    Collections::forEach([&]<class Each>() {
      if constexpr (requires { (older.*Each::member).begin(); })
        for (const auto& entry : older.*Each::member)
          level = std::max(level, fields::levelOfFields(recordOf(entry)));
    });
    for (EventSeq seq = older.oldestEvent(); seq < older.nextEvent; ++seq.value)
      std::visit([&level](const auto& body) { level = std::max(level, fields::levelOfFields(body)); },
                 findEvent(older, seq)->body);
    EXPECT_EQ(level, kBackupLevel);
  }

  // Returns the last state of the history that uses no newer collection or setting.
  ClusterState lastStateThatFits() const {
    ClusterState last;
    StateBuilder builder{ClusterState()};
    for (const HistoryEntry& entry : history_.entries()) {
      builder.apply(entry.index, entry.term, std::get<Command>(decodeCommand(entry.command)));
      if (fitsOlderReader(builder.state())) last = builder.state();
    }
    return last;
  }

  std::map<std::string, std::uint64_t> highestField_;
  const History history_ = everyCommand();
};

TEST_F(Backups, AreReadableAtLevel4AfterEveryCommand) {
  StateBuilder builder{ClusterState()};
  for (const HistoryEntry& entry : history_.entries()) {
    builder.apply(entry.index, entry.term, std::get<Command>(decodeCommand(entry.command)));
    // Only a command of a later level may bring a newer collection or setting into use.
    if (!fitsOlderReader(builder.state())) {
      const Command command = std::get<Command>(decodeCommand(entry.command));
      ClusterState released = builder.state();
      released.level = 5;
      EXPECT_TRUE(notYet(released, command.body));
      EXPECT_FALSE(std::holds_alternative<RaiseLevel>(command.body));
      break;
    }
    if (builder.state().level >= kBackupLevel) expectReadableAtBothLevels(builder.state());
  }
}

TEST_F(Backups, AreReadableAtLevel4AfterRandomCommands) {
  int newer = 0;
  for (unsigned seed = 1; seed <= 20; ++seed) {
    SCOPED_TRACE(seed);
    RandomCommands commands(seed);
    History random;
    while (random.entries().size() < 600) random.add(commands.next(random.state()));
    if (random.state().level <= kBackupLevel) continue;
    ++newer;
    expectReadableAtBothLevels(random.state());
  }
  EXPECT_GT(newer, 0);
}

TEST_F(Backups, AreReadableAtLevel4WithNewerFieldsInRecordsAndEvents) {
  ClusterState state = lastStateThatFits();
  state.level = kNewestLevel;
  const HashSeed seed = state.facts->seed;
  const auto node = std::make_shared<NodeRecord>(*state.nodes.first()->value);
  node->serverData = ServerData::Unknown;
  node->nonVoter = true;
  node->startMarkers = {{"kv", 1, StartVerdict::NoMarker}};
  put(state.nodes, seed, node);
  const auto moved =
      std::make_shared<const ServiceRecord>(ServiceRecord{.node = node->spec.id,
                                                          .spec = {"moved", "moved", "pod", 80, {}, {}},
                                                          .clusterWide = true,
                                                          .formerNodes = {"gone"},
                                                          .wildcardAddress = true,
                                                          .runs = {7},
                                                          .movedChecks = {{"ttl", state.lastStamp}}});
  put(state.services, seed, moved);
  put(state.parkedServices, seed, ParkedService{moved});
  DepartedNode departed;
  departed.id = "gone";
  departed.automatic = true;
  departed.startMarkers = node->startMarkers;
  put(state.departed, seed, departed);
  const Outcome refusal{OutcomeCode::NotFound, state.appliedIndex, 0, "any wording"};
  put(state.idempotency, seed, "unhashed", {1, state.nextIdempotencySequence++, refusal, true});
  GatheringRecord gathering{};
  gathering.deferred = gathering.kept = {state.partitions->primaryOf(PartitionId(0))};
  put(state.gatherings, seed, gathering);
  state.lastRebalance.value().outcome = RebalanceOutcome::Cancelled;
  const std::uint64_t hashWhileCanceled = stateHash(state);
  state.lastRebalance->isOutdated = true;
  EXPECT_NE(stateHash(state), hashWhileCanceled);
  for (ClusterEvent event : everyEvent()) {
    std::visit(
        [&node](auto& body) {
          if constexpr (requires { body.node->spec; }) body.node = node;
        },
        event.body);
    event.seq = EventSeq(state.nextEvent.value++);
    state.events.append(event.seq, event.body.index(), encodeEvent(event));
  }
  expectReadableAtBothLevels(state);
}

TEST_F(Backups, ClaimLevel4WithTheDefaultSettings) {
  ClusterState state;
  RebalancePolicy policy;
  for (std::size_t i = 0; i < kPolicyOptions; ++i) setPolicyText(policy, i, policyOptions()[i].fallback);
  ClusterFacts facts;
  for (std::size_t i = 0; i < kClusterOptions; ++i) setClusterOption(facts, i, clusterOptions()[i].fallback);
  state.rebalancePolicy = policy;
  state.facts = std::make_shared<const ClusterFacts>(facts);
  EXPECT_TRUE(fitsOlderReader(state));
  EXPECT_FALSE(fitsOlderReader(state, 3)) << "remove_after needs level 4";
}

TEST_F(Backups, FitAnOlderReaderOnlyWhileNewerCollectionsAreEmpty) {
  constexpr int kTombstonesField = 4;
  ClusterState state;
  EXPECT_TRUE(fitsOlderReader(state, kBackupLevel, kTombstonesField - 1));
  put(state.tombstones, state.facts->seed, Tombstone{MemberId(1), LogIndex(1)});
  EXPECT_FALSE(fitsOlderReader(state, kBackupLevel, kTombstonesField - 1));
  EXPECT_TRUE(fitsOlderReader(state, kBackupLevel, kTombstonesField));
}

TEST(TokensInBackups, DoNotFitAnOlderReaderWhileAPermissionNamesAService) {
  ClusterState state;
  put(state.tokens, state.facts->seed, "app", {.rules = {parseRule("values:app/=write")}});
  EXPECT_TRUE(fitsOlderReader(state));
  put(state.tokens, state.facts->seed, "web", {.rules = {parseRule("services:web=write")}});
  EXPECT_FALSE(fitsOlderReader(state));
}

TEST_F(Backups, OfANewerLevelAreSummarizedOnlyIfComplete) {
  ClusterState state = history_.state();
  state.level = kNewestLevel + 1;
  const std::string backup = backupOf(state);
  const auto summaryIn = [](const std::string& bytes) {
    return std::get<SnapshotError>(readSnapshot(bytes)).newer;
  };
  const SnapshotSummary summary = summaryIn(backup).value();
  EXPECT_EQ(summary.hash, stateHash(state));
  EXPECT_EQ(summary.nodes.size(), state.nodes.size());
  EXPECT_EQ(summary.values, state.values.size());

  const std::vector<std::string> records = recordsOf(backup.substr(kSnapshotMagic.size()));
  const std::string unsealed = backup.substr(0, backup.size() - kSnapshotLengthBytes - records.back().size());
  std::string hollow(kSnapshotMagic);
  for (const std::string& record : {records.front(), records.back()}) appendRecord(hollow, record);
  for (const std::string& damaged : {backup.substr(0, backup.size() - 1), unsealed, hollow, backup + "x"})
    EXPECT_FALSE(summaryIn(damaged));
}

}  // namespace
}  // namespace clusterkit::formats
