// The surroundings in which one part of a store is tested: one partition, a disk in memory, and ports that
// only record their calls. A test completes each call itself.
#pragma once

#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <stdexcept>

#include "clients/cpp/sharding/primary_writer.hpp"
#include "runtime/line_log.hpp"
#include "support/simulated_loop.hpp"

namespace clusterkit {

struct MemoryStoreData final : StoreData {
  void keep(PartitionId, const std::string& key, const VersionedValue& value) override {
    if (isFull) throw std::runtime_error("the disk is full");
    if (value.version > values[key].version) values[key] = value;
  }
  std::optional<VersionedValue> read(PartitionId, const std::string& key) override {
    return values.contains(key) ? std::optional(values[key]) : std::nullopt;
  }
  void drop(PartitionId) override {
    ++drops;
    values.clear();
  }

  std::map<std::string, VersionedValue> values;
  bool isFull = false;
  int drops = 0;
};

struct RecordingStorePorts final : StorePorts {
  struct Sent {
    MemberId to;
    StoreRequest request;
    Replied replied;
  };
  struct Copying {
    MemberId from;
    Done onDone;
  };
  struct Reported {
    StoreReport report;
    Done onDone;
  };

  void send(MemberId to, const StoreRequest& request, Replied replied) override {
    sent.push_back({to, request, std::move(replied)});
  }
  void copy(PartitionId, MemberId from, Done onDone) override { copies.push_back({from, std::move(onDone)}); }
  void report(StoreReport report, Done onDone) override {
    reports.push_back({std::move(report), std::move(onDone)});
  }
  void refresh(Done onDone) override { refreshes.push_back(std::move(onDone)); }
  void catchUp(Done onDone) override { catchUps.push_back(std::move(onDone)); }
  void heartbeat(std::uint64_t) override {}
  Log& log() override { return noLog; }

  // These calls are pending, the oldest first.
  std::deque<Sent> sent;
  std::deque<Copying> copies;
  std::deque<Reported> reports;
  std::deque<Done> refreshes, catchUps;
  NoLog noLog;
};

class StorePartFixture : public ::testing::Test {
 protected:
  static constexpr MemberId kSelf{1}, kSecond{2}, kThird{3};
  static constexpr PartitionId kPartition{0};
  static constexpr ClusterId kCluster{7};

  StorePartFixture() {
    view_.setMap(mapOf(servedBy(1, {kSecond})));
    marks_.readAll();
    view_.startServing();
  }

  // The first of `inSync` is the primary.
  static PartitionOwnership servedBy(std::uint64_t epoch, const Owners& inSync,
                                     const std::vector<FillingOwner>& catchingUp = {}) {
    PartitionOwnership now{Epoch(epoch), inSync.empty() ? MemberId() : inSync[0], inSync, inSync, catchingUp};
    for (const FillingOwner& owner : catchingUp) now.owners.push_back(owner.member);
    return now;
  }
  static OwnershipMap mapOf(const PartitionOwnership& now) {
    return {.epoch = now.epoch,
            .partitions = {now},
            .cluster = kCluster,
            .nodes = {{kSelf, "a"}, {kSecond, "b"}, {kThird, "c"}}};
  }
  void enter(OwnershipMap map) {
    view_.setMap(std::move(map));
    view_.enterEpoch(kPartition);
  }

  // Removes the oldest pending call. It throws if there is none, which fails the test.
  template <class Call>
  static Call take(std::deque<Call>& calls) {
    Call call = std::move(calls.at(0));
    calls.pop_front();
    return call;
  }
  void replyWith(StoreReply::Code code, std::uint64_t run = 0) {
    take(ports_.sent).replied(StoreReply{code, {}, run});
  }
  Epoch markedEpoch() const {
    const PartitionMark* mark = marks_.find(kPartition);
    return mark != nullptr ? mark->epoch : Epoch();
  }

  Scheduler scheduler_{1};
  SimulatedLoop loop_{scheduler_};
  MemoryStoreData disk_;
  RecordingStorePorts ports_;
  StoreView view_{kSelf};
  WatchedData data_{loop_, disk_, ports_.log()};
  StoreMarks marks_{data_, view_.map(), kSelf};
};

// StoreWriterFixture adds a PrimaryWriter, for the parts that write.
class StoreWriterFixture : public StorePartFixture {
 protected:
  StoreWriterFixture() { writer_->reset(); }

  void follow(const PartitionOwnership& now) {
    enter(mapOf(now));
    writer_->onEpoch(kPartition);
  }
  StoreResult::Callback recordResult() {
    return [this](StoreResult result) { results_.push_back(std::move(result)); };
  }
  MonotonicTime deadline() const { return loop_.now() + std::chrono::seconds(5); }

  std::vector<StoreResult> results_;
  InSyncWatch inSync_{loop_, ports_, view_.map(), kSelf};
  StaleMapWatch staleMap_;
  std::unique_ptr<PrimaryWriter> writer_ = std::make_unique<PrimaryWriter>(
      PrimaryWriter::Dependencies{loop_, ports_, view_, data_, marks_, inSync_, staleMap_});
};

}  // namespace clusterkit
