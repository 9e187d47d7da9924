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

// Returns the end if the instance is not listed.
auto findInstance(auto& instances, const InstanceChanges::key_type& key) {
  const auto wanted = std::tie(key.first, key.second);
  const auto found = std::ranges::lower_bound(instances, wanted, {}, identityOf);
  return found != instances.end() && identityOf(*found) == wanted ? found : instances.end();
}

// The positions are ascending. Each instance moves at most once.
void eraseAll(Instances& instances, const std::vector<Instances::iterator>& positions) {
  if (positions.empty()) return;
  auto kept = positions.front();
  for (std::size_t i = 0; i < positions.size(); ++i)
    kept = std::move(positions[i] + 1, i + 1 < positions.size() ? positions[i + 1] : instances.end(), kept);
  instances.erase(kept, instances.end());
}

// Both lists are sorted. Each instance moves at most once, unless the vector must grow.
void insertAll(Instances& instances, Instances added) {
  instances.resize(instances.size() + added.size());
  auto unmoved = instances.end() - std::ssize(added), placed = instances.end();
  for (Service& one : added | std::views::reverse) {
    const auto later = std::ranges::lower_bound(instances.begin(), unmoved, identityOf(one), {}, identityOf);
    placed = std::move_backward(later, unmoved, placed);
    *--placed = std::move(one);
    unmoved = later;
  }
}

void applyChanges(Instances& instances, InstanceChanges changes) {
  std::vector<Instances::iterator> removed;
  Instances added;
  for (auto& [key, instance] : changes) {
    const auto found = findInstance(instances, key);
    if (found == instances.end()) {
      if (instance) added.push_back(*std::move(instance));
    } else if (instance) {
      *found = *std::move(instance);
    } else {
      removed.push_back(found);
    }
  }
  eraseAll(instances, removed);
  insertAll(instances, std::move(added));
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
    const auto found = findInstance(*newest_, key);
    return found == newest_->end() ? !instance : instance && isSameInstance(*found, *instance);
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
