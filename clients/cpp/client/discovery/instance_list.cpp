#include "clients/cpp/client/discovery/instance_list.hpp"

#include <algorithm>
#include <ranges>
#include <tuple>

namespace clusterkit {
namespace {

using Instances = std::vector<Service>;

auto identityOf(const Service& one) { return std::tie(one.node, one.id); }

bool isSameInstance(const Service& a, const Service& b) {
  const auto fields = [](const Service& one) {
    return std::tie(one.id, one.node, one.name, one.address, one.port, one.tags, one.meta, one.status);
  };
  return fields(a) == fields(b);
}

// Returns the index at which the instance is or belongs, and whether it is there.
std::pair<std::ptrdiff_t, bool> locateInstance(const Instances& instances,
                                               const InstanceChanges::key_type& key) {
  const auto wanted = std::tie(key.first, key.second);
  const auto found = std::ranges::lower_bound(instances, wanted, {}, identityOf);
  return {found - instances.begin(), found != instances.end() && identityOf(*found) == wanted};
}

// The instances from `begin` to `end` stay together, and move by `shift` places.
struct InstanceRun {
  std::ptrdiff_t begin, end, shift;
};

// The runs are in order. No run overwrites one that has yet to move.
void moveRuns(Instances& instances, const std::vector<InstanceRun>& runs) {
  const auto first = instances.begin();
  for (const auto [begin, end, shift] : runs)
    if (shift < 0) std::move(first + begin, first + end, first + (begin + shift));
  for (const auto [begin, end, shift] : runs | std::views::reverse)
    if (shift > 0) std::move_backward(first + begin, first + end, first + (end + shift));
}

// Each instance moves at most once, and only if its index changes, unless the vector must grow.
void applyChanges(Instances& instances, InstanceChanges changes) {
  const std::ptrdiff_t size = std::ssize(instances);
  std::vector<InstanceRun> runs{{0, size, 0}};
  std::vector<std::pair<std::ptrdiff_t, Service*>> added;
  for (auto& [key, instance] : changes) {
    const auto [index, isListed] = locateInstance(instances, key);
    if (!isListed && !instance) continue;
    const std::ptrdiff_t shift = runs.back().shift;
    runs.back().end = index;
    runs.push_back({isListed ? index + 1 : index, size, shift + (instance ? 1 : 0) - (isListed ? 1 : 0)});
    if (instance) added.emplace_back(index + shift, &*instance);
  }
  const std::ptrdiff_t newSize = size + runs.back().shift;
  instances.resize(std::max(size, newSize));
  moveRuns(instances, runs);
  for (const auto [index, instance] : added) instances[index] = std::move(*instance);
  instances.resize(newSize);
}

}  // namespace

bool haveSameContent(const ServiceWatch::List& a, const ServiceWatch::List& b) {
  if (a == b || !a || !b) return a == b;
  return std::ranges::equal(*a, *b, isSameInstance);
}

InstanceList::InstanceList() { publish(std::make_shared<Storage>()); }

void InstanceList::replace(InstanceChanges all) {
  auto next = std::make_shared<Storage>();
  applyChanges(next->instances, std::move(all));
  if (std::ranges::equal(next->instances, *newest_, isSameInstance)) return;
  publish(std::move(next));
  previous_.reset();
  missed_.clear();
}

void InstanceList::apply(InstanceChanges changes) {
  std::erase_if(changes, [this](const auto& change) {
    const auto& [key, instance] = change;
    const auto [index, isListed] = locateInstance(*newest_, key);
    return isListed ? instance && isSameInstance((*newest_)[index], *instance) : !instance;
  });
  if (changes.empty()) return;
  std::shared_ptr<Storage> next = std::exchange(previous_, current_);
  InstanceChanges missed = std::exchange(missed_, changes);
  if (next && !next->inUse) {
    changes.merge(missed);  // For an instance that is in both, this keeps the newer change.
  } else {
    next = std::make_shared<Storage>();
    next->instances = current_->instances;
  }
  applyChanges(next->instances, std::move(changes));
  publish(std::move(next));
}

// Each list has a reference count of its own, so that a program's weak_ptr never sees reused memory.
void InstanceList::publish(std::shared_ptr<Storage> storage) {
  current_ = std::move(storage);
  current_->inUse = true;
  newest_ = ServiceWatch::List(&current_->instances, [kept = current_](const Instances*) mutable {
    std::exchange(kept, nullptr)->inUse = false;
  });
}

}  // namespace clusterkit
