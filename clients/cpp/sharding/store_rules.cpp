#include "clients/cpp/sharding/store_rules.hpp"

#include <utility>

namespace clusterkit {

StoreRules::StoreRules(EventLoop& loop, MemberId self, std::uint64_t run, StoreData& data, StorePorts& ports)
    : loop_(loop),
      view_(self),
      data_(loop, data, ports.log()),
      marks_(data_, view_.map(), self),
      registration_({loop, ports, view_.map(), marks_, data_}, self, run,
                    [this](bool serves) { serves ? startServing() : stopServing(); }),
      inSync_(loop, ports, view_.map(), self),
      local_(view_, data_, marks_),
      work_(loop, [this](PartitionId partition) { workOn(partition); }),
      copier_({loop, ports, view_, marks_}, [this](PartitionId partition) { work_.add(partition); }),
      writer_({loop, ports, view_, data_, marks_, inSync_, staleMap_}),
      reader_(ports, view_, data_, writer_),
      server_({loop, view_, local_, data_, marks_, inSync_, writer_}, run) {}

void StoreRules::start(StoreClaim claim, StoreRegistration::Started started) {
  registration_.start(claim, std::move(started));
  if (!std::exchange(isTicking_, true)) tick();
}

void StoreRules::tick() {
  loop_.timerAfter(kStoreTick, lifetime_.guard([this] { tick(); }));
  registration_.tick();
  if (!view_.serves()) return;
  inSync_.tick(writer_.countWaits());
  if (staleMap_.tick())
    registration_.reportFailure("its node does not get the newest changes of the cluster");
}

void StoreRules::startServing() {
  view_.startServing();
  local_.reset();
  copier_.reset();
  writer_.reset();
  for (std::uint32_t p = 0; p < view_.map().partitions.size(); ++p) enterEpoch(PartitionId(p));
  server_.retryEarlyRequests();
}

// The view goes first, so that the callback of an expired write cannot begin another one.
void StoreRules::stopServing() {
  view_.stopServing();
  work_.clear();
  writer_.expireAll();
}

void StoreRules::follow(OwnershipMap map) {
  const SharedArray<PartitionOwnership> before = view_.map().partitions;
  // The map is a repetition, or outdated.
  if (map.partitions.empty() || !map.isNewerThan(view_.map())) return;
  if (registration_.isForgottenIn(map)) registration_.stopServing();  // rule ReportAgainWhenForgotten
  view_.setMap(std::move(map));
  staleMap_.onNewMap();
  registration_.onMap();
  if (!view_.serves()) return;
  for (const std::uint32_t p : view_.map().partitions.changedSince(before)) {
    const PartitionId partition(p);
    if (view_.epochOf(partition) != view_.at(partition).epoch) enterEpoch(partition);
  }
  server_.retryEarlyRequests();
}

// Applies the newest map to a partition. Skipped maps need no attention, because a store that was out in
// between gets a new order to copy. The writer goes last, because it runs callbacks that may call the store.
void StoreRules::enterEpoch(PartitionId partition) {
  view_.enterEpoch(partition);
  local_.onEpoch(partition);
  if (local_.mayHaveData(partition)) work_.add(partition);
  if (local_.hasDataToOffer(partition)) registration_.offer();
  copier_.onEpoch(partition);
  writer_.onEpoch(partition);
}

void StoreRules::workOn(PartitionId partition) {
  if (!copier_.beginQueuedCopy(partition)) local_.dropOrMark(partition);
}

StopProgress StoreRules::stopProgress() const {
  return stopProgressOf({.member = view_.self(),
                         .serves = view_.serves(),
                         .isRunning = registration_.isRunning(),
                         .isClosing = registration_.exit() == StoreExit::Close,
                         .isCloseRefused = registration_.isCloseRefused(),
                         .hasWrites = writer_.hasWrites()},
                        view_.map());
}

bool StoreRules::isInSync() const {
  return view_.serves() && registration_.isRunning() && view_.isInSyncWhereOwner();
}

MemberId StoreRules::primaryOf(const std::string& key) const {
  return view_.map().partitions.empty() ? MemberId() : view_.at(view_.partitionOf(key)).primary;
}

void StoreRules::write(std::string key, std::optional<std::string> bytes, MonotonicTime deadline, Done done) {
  writer_.submit(std::move(key), WritePlan::set(std::move(bytes)), deadline, std::move(done));
}

void StoreRules::update(std::string key, ShardedStore::UpdateFunction function, MonotonicTime deadline,
                        Done done) {
  writer_.submit(std::move(key), WritePlan::update(std::move(function)), deadline, std::move(done));
}

void StoreRules::read(std::string key, MonotonicTime deadline, Done done) {
  reader_.read(std::move(key), deadline, std::move(done));
}

}  // namespace clusterkit
