#include "services/agent/held_ids.hpp"

#include <fstream>
#include <utility>

#include "base/siphash.hpp"
#include "os/replace_file.hpp"

namespace clusterkit {
namespace {

constexpr Duration kSaveIdsAfter = std::chrono::seconds(1);

std::uint64_t hashOfId(const ServiceSpec& instance) {
  return sipHash(HashSeed{}, serviceKey(instance.service, instance.id));
}

}  // namespace

HeldIds::HeldIds(EventLoop& loop, Workers& disk, Log& log, std::filesystem::path file)
    : log_(log), file_(std::move(file)), timer_(loop, [this, &disk] {
        if (!disk.tryRun([this] { save(); })) timer_.startAfter(kSaveIdsAfter);
      }) {
  std::ifstream in(file_);
  for (std::uint64_t hash = 0; in >> hash;) insert(hash);
  changed_ = false;
}

void HeldIds::insert(std::uint64_t hash) {
  if (!hashes_.insert(hash).second) return;
  changed_ = true;
  oldestFirst_.push_back(hash);
  if (oldestFirst_.size() <= kMaxIds) return;
  hashes_.erase(oldestFirst_.front());
  oldestFirst_.pop_front();
}

void HeldIds::add(const ServiceSpec& instance) {
  const std::lock_guard lock(mutex_);
  insert(hashOfId(instance));
  if (changed_ && !timer_.pending()) timer_.startAfter(kSaveIdsAfter);
}

bool HeldIds::contains(const ServiceSpec& instance) const {
  const std::lock_guard lock(mutex_);
  return hashes_.contains(hashOfId(instance));
}

void HeldIds::save() {
  const std::lock_guard alone(writing_);
  std::unique_lock lock(mutex_);
  if (!std::exchange(changed_, false)) return;
  const std::deque<std::uint64_t> hashes = oldestFirst_;
  lock.unlock();
  std::string lines;
  for (const std::uint64_t hash : hashes) lines += std::to_string(hash) + "\n";
  try {
    replaceFile(file_, lines, {.sync = false});
  } catch (const std::system_error& error) {
    log_.warn("service_ids_not_saved", {{"reason", error.what()}});
    lock.lock();
    changed_ = true;
  }
}

}  // namespace clusterkit
