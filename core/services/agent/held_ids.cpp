#include "services/agent/held_ids.hpp"

#include <fstream>
#include <sstream>
#include <utility>
#include <vector>

#include "base/siphash.hpp"
#include "os/replace_file.hpp"

namespace clusterkit {
namespace {

constexpr Duration kSaveIdsAfter = std::chrono::seconds(1);

std::uint64_t hashOfId(const ServiceSpec& instance) {
  return sipHash(HashSeed{}, serviceKey(instance.service, instance.id));
}

std::uint64_t hashOfAddress(const ServiceSpec& instance) {
  return sipHash(HashSeed{}, instance.address + " " + std::to_string(instance.port));
}

}  // namespace

HeldIds::HeldIds(EventLoop& loop, Workers& disk, Log& log, std::filesystem::path file)
    : log_(log), file_(std::move(file)), timer_(loop, [this, &disk] {
        if (!disk.tryRun([this] { save(); })) timer_.startAfter(kSaveIdsAfter);
      }) {
  std::ifstream in(file_);
  for (std::string line; std::getline(in, line);) {
    std::istringstream words(line);
    std::uint64_t id = 0, address = 0;
    if (!(words >> id)) continue;
    words >> address;
    insert(id, address);
  }
  changed_ = false;
}

void HeldIds::insert(std::uint64_t id, std::uint64_t address) {
  const auto [entry, isNew] = addresses_.try_emplace(id);
  if (std::exchange(entry->second, address) != address) changed_ = true;
  if (!isNew) return;
  changed_ = true;
  oldestFirst_.push_back(id);
  if (oldestFirst_.size() <= kMaxIds) return;
  addresses_.erase(oldestFirst_.front());
  oldestFirst_.pop_front();
}

void HeldIds::add(const ServiceSpec& instance) {
  const std::lock_guard lock(mutex_);
  insert(hashOfId(instance), hashOfAddress(instance));
  if (changed_ && !timer_.pending()) timer_.startAfter(kSaveIdsAfter);
}

bool HeldIds::contains(const ServiceSpec& instance) const {
  const std::lock_guard lock(mutex_);
  return addresses_.contains(hashOfId(instance));
}

bool HeldIds::containsAtSameAddress(const ServiceSpec& instance) const {
  const std::lock_guard lock(mutex_);
  const auto entry = addresses_.find(hashOfId(instance));
  return entry != addresses_.end() && (entry->second == 0 || entry->second == hashOfAddress(instance));
}

void HeldIds::save() {
  const std::lock_guard alone(writing_);
  std::unique_lock lock(mutex_);
  if (!std::exchange(changed_, false)) return;
  std::vector<std::pair<std::uint64_t, std::uint64_t>> entries;
  entries.reserve(oldestFirst_.size());
  for (const std::uint64_t id : oldestFirst_) entries.emplace_back(id, addresses_.at(id));
  lock.unlock();
  std::string lines;
  for (const auto& [id, address] : entries)
    lines += std::to_string(id) + " " + std::to_string(address) + "\n";
  try {
    replaceFile(file_, lines, {.sync = false});
  } catch (const std::system_error& error) {
    log_.warn("service_ids_not_saved", {{"reason", error.what()}});
    lock.lock();
    changed_ = true;
  }
}

}  // namespace clusterkit
