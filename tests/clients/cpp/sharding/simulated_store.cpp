#include "clients/cpp/sharding/simulated_store.hpp"

#include <stdexcept>

namespace clusterkit {

using namespace std::chrono_literals;

void SimulatedStore::start() {
  loop_ = std::make_unique<SimulatedLoop>(around_.scheduler());
  run_ += std::uint64_t{1} << 32;
  rules_ = std::make_unique<StoreRules>(*loop_, member_, run_, *this, *this);
  rules_->follow(map_);
  const StoreClaim ofLostDisk = isRemounted_ ? StoreClaim::CompleteUnlessWiped : StoreClaim::Incomplete;
  const StoreClaim claim = lost_ || hasOldMarks_ ? ofLostDisk : StoreClaim::Complete;
  rules_->start(claim, [this](const auto& refusal) {
    refusal_ = refusal.value_or("");
    lost_ = lost_ && refusal;
  });
}

void SimulatedStore::die() {
  running_ = std::make_shared<char>();
  rules_.reset();
  loop_.reset();
  map_ = {};
}

void SimulatedStore::replaceDisk(Disk disk) {
  data_ = std::move(disk);
  lost_ = true;
  isRemounted_ = false;
  hasOldMarks_ = !data_.empty();
}

void SimulatedStore::remount(Disk disk) {
  data_ = std::move(disk);
  lost_ = isRemounted_ = true;
}

bool SimulatedStore::has(const std::string& key, const WriteVersion& version,
                         std::uint32_t partitions) const {
  const auto values = data_.find(partitionOfKey(key, partitions));
  return values != data_.end() && values->second.contains(key) && values->second.at(key).version >= version;
}

void SimulatedStore::hear(OwnershipMap map) {
  map_ = std::move(map);
  if (rules_) rules_->follow(map_);
}

StorePorts::Done SimulatedStore::untilRestart(Done onDone) {
  return [running = std::weak_ptr(running_), onDone = std::move(onDone)](bool done) mutable {
    if (!running.expired()) onDone(done);
  };
}

void SimulatedStore::keep(PartitionId partition, const std::string& key, const VersionedValue& value) {
  if (broken_) throw std::runtime_error("the disk is full");
  hasOldMarks_ = false;
  VersionedValue& mine = data_[partition][key];
  if (value.version > mine.version) mine = value;
}

std::optional<VersionedValue> SimulatedStore::read(PartitionId partition, const std::string& key) {
  if (broken_) throw std::runtime_error("the disk is full");
  const auto found = data_[partition].find(key);
  return found != data_[partition].end() ? std::optional(found->second) : std::nullopt;
}

void SimulatedStore::send(MemberId to, const StoreRequest& request, Replied replied) {
  auto waiting = std::make_shared<Replied>(std::move(replied));
  const auto respond = [waiting](std::optional<StoreReply> reply) {
    if (Replied once = std::exchange(*waiting, nullptr)) once(std::move(reply));
  };
  loop_->timerAfter(500ms, [respond] { respond(std::nullopt); });
  if (!around_.connects(member_, to) || !around_.arrives(member_, to)) return;
  around_.scheduler().after(around_.delay(), [this, running = std::weak_ptr(running_), to, request, respond] {
    SimulatedStore* other = around_.storeOf(to);
    if (other == nullptr) return;
    other->rules().receive(request, [this, running, to, respond](const StoreReply& reply) {
      if (!around_.arrives(to, member_)) return;
      around_.scheduler().after(around_.delay(), [this, running, respond, reply] {
        if (!running.expired()) loop_->post([respond, reply] { respond(reply); });
      });
    });
  });
}

void SimulatedStore::copy(PartitionId partition, MemberId from, Done onDone) {
  std::vector<std::string> keys;
  if (SimulatedStore* source = around_.storeOf(from))
    for (const auto& [key, value] : source->data_[partition]) keys.push_back(key);
  copyNext(partition, from, std::move(keys), std::move(onDone));
}

// Key by key, so that much can happen meanwhile.
void SimulatedStore::copyNext(PartitionId partition, MemberId from, std::vector<std::string> keys,
                              Done onDone) {
  loop_->timerAfter(around_.copyDelay(),
                    [this, partition, from, keys = std::move(keys), onDone = std::move(onDone)]() mutable {
                      SimulatedStore* source = around_.storeOf(from);
                      if (source == nullptr || !around_.arrives(from, member_)) return onDone(false);
                      if (source->broken_ || broken_ || !around_.connects(member_, from))
                        return onDone(false);
                      if (keys.empty()) return onDone(true);
                      if (const auto value = source->read(partition, keys.back()))
                        keep(partition, keys.back(), *value);
                      keys.pop_back();
                      copyNext(partition, from, std::move(keys), std::move(onDone));
                    });
}

void SimulatedStore::drop(PartitionId partition) {
  around_.dropped(member_, partition);
  data_.erase(partition);
}

// The store already has the newest map of its node.
void SimulatedStore::refresh(Done onDone) {
  loop_->post([onDone = std::move(onDone)]() mutable { onDone(true); });
}

}  // namespace clusterkit
