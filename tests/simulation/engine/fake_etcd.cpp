#include "simulation/engine/fake_etcd.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kEngineTick = 50ms, kWatchBreakMax = 500ms;
constexpr std::size_t kMaxTxnOperations = 16;

bool covers(const etcd::KeyRange& range, const std::string& key) {
  return range.end.empty() ? key == range.key : key >= range.key && key < range.end;
}

}  // namespace

etcd::Response responseOf(etcd::Outcome outcome) {
  etcd::Response response;
  response.outcome = outcome;
  switch (outcome) {
    case etcd::Outcome::Done:
    case etcd::Outcome::ConditionFailed: break;
    case etcd::Outcome::NotDone: response.text = "etcd takes no connection"; break;
    case etcd::Outcome::Unknown: response.text = "etcd does not respond in time"; break;
    case etcd::Outcome::Full: response.text = "etcd has reached its quota"; break;
    case etcd::Outcome::Denied: response.text = "etcd refuses the password"; break;
    case etcd::Outcome::LeaseGone: response.text = "etcd has let the lease expire"; break;
  }
  return response;
}

FakeEtcd::FakeEtcd(Scheduler& scheduler, std::uint64_t seed)
    : scheduler_(scheduler), dice_(seed ^ 0x65746364u) {
  tick();
}

void FakeEtcd::tick() {
  scheduler_.after(kEngineTick, [this] { tick(); });
  if (away_) return;
  std::vector<etcd::LeaseId> ended;
  for (const auto& [id, lease] : data_.leases)
    if (lease.endsAt <= scheduler_.now()) ended.push_back(id);
  for (const etcd::LeaseId id : ended) endLease(id);
  std::erase_if(watches_, [](const auto& watch) { return watch.expired(); });
  for (const auto& weak : watches_) {
    Watch& watch = *weak.lock();
    if (!watch.brokenUntil || scheduler_.now() < *watch.brokenUntil || !reaches(watch.member)) continue;
    watch.brokenUntil.reset();
    watch.onChanges({});
  }
}

std::vector<etcd::Record> FakeEtcd::recordsIn(const etcd::KeyRange& range) const {
  std::vector<etcd::Record> records;
  for (auto at = data_.keys.lower_bound(range.key); at != data_.keys.end() && covers(range, at->first);
       ++at) {
    records.push_back({at->first, at->second.bytes});
    if (records.size() == range.limit) break;
  }
  return records;
}

etcd::Response FakeEtcd::read(const std::vector<etcd::KeyRange>& ranges) {
  ++calls.reads;
  etcd::Response response;
  for (const etcd::KeyRange& range : ranges) response.records.push_back(recordsIn(range));
  return response;
}

void FakeEtcd::check(const etcd::Transaction& transaction) {
  const auto require = [this](bool holds, const char* rule) {
    if (!holds && misuse.empty()) misuse = rule;
  };
  std::uint64_t bytes = transaction.requiredKey.value_or("").size();
  std::set<std::string> keys;
  for (const etcd::Condition& condition : transaction.conditions)
    bytes += condition.key.size() + (condition.value ? condition.value->size() : 0);
  for (const etcd::Put& put : transaction.puts) {
    bytes += put.key.size() + put.value.size();
    require(keys.insert(put.key).second, "a key is put twice");
    for (const etcd::KeyRange& range : transaction.deletes)
      require(!covers(range, put.key), "a key is put and deleted");
  }
  for (const etcd::KeyRange& range : transaction.deletes) {
    bytes += range.key.size() + range.end.size();
    require(range.end.empty() || range.key < range.end, "a range ends before it begins");
  }
  require(bytes <= limits.transactionBytes, "a transaction is too large");
  const std::size_t conditions = transaction.conditions.size() + (transaction.requiredKey ? 1 : 0);
  require(conditions + transaction.puts.size() + transaction.deletes.size() <= kMaxTxnOperations,
          "a transaction has too many operations");
}

etcd::Response FakeEtcd::write(const etcd::Transaction& transaction) {
  ++calls.writes;
  check(transaction);
  for (const etcd::Put& put : transaction.puts)
    if (put.value.size() > largestPut) return responseOf(etcd::Outcome::NotDone);
  const bool isRefused = state.full && !transaction.puts.empty();
  if (isRefused && !std::exchange(appliesOneMore_, false)) return responseOf(etcd::Outcome::Full);
  const auto end = [&](etcd::Outcome outcome) {
    return responseOf(isRefused ? etcd::Outcome::Full : outcome);
  };
  for (const etcd::Condition& condition : transaction.conditions) {
    const auto found = data_.keys.find(condition.key);
    if (found == data_.keys.end() ? condition.value.has_value() : condition.value != found->second.bytes)
      return end(etcd::Outcome::ConditionFailed);
  }
  if (transaction.requiredKey && !data_.keys.contains(*transaction.requiredKey))
    return end(etcd::Outcome::ConditionFailed);
  for (const etcd::Put& put : transaction.puts)
    if (put.lease != 0 && !data_.leases.contains(put.lease)) return end(etcd::Outcome::LeaseGone);
  std::vector<etcd::Change> changes;
  for (const etcd::Put& put : transaction.puts) {
    data_.keys[put.key] = {put.value, put.lease};
    changes.push_back({put.key, put.value});
  }
  for (const etcd::KeyRange& range : transaction.deletes)
    for (auto at = data_.keys.lower_bound(range.key); at != data_.keys.end() && covers(range, at->first);) {
      changes.push_back({at->first, std::nullopt});
      at = data_.keys.erase(at);
    }
  if (onWritten) onWritten(transaction);
  notifyWatches(changes);
  return end(etcd::Outcome::Done);
}

etcd::Response FakeEtcd::grant(std::chrono::seconds ttl) {
  if (state.full) return responseOf(etcd::Outcome::Full);
  data_.leases[++lastLease_] = {ttl, scheduler_.now() + ttl};
  etcd::Response response;
  response.lease = lastLease_;
  response.ttl = ttl;
  return response;
}

etcd::Response FakeEtcd::renew(etcd::LeaseId lease) {
  ++calls.renewals;
  const auto found = data_.leases.find(lease);
  if (found == data_.leases.end()) return responseOf(etcd::Outcome::LeaseGone);
  found->second.endsAt = scheduler_.now() + found->second.ttl;
  etcd::Response response;
  response.ttl = found->second.ttl;
  return response;
}

etcd::Response FakeEtcd::revoke(etcd::LeaseId lease) {
  if (!data_.leases.contains(lease)) return responseOf(etcd::Outcome::LeaseGone);
  endLease(lease);
  return {};
}

void FakeEtcd::endLease(etcd::LeaseId lease) {
  data_.leases.erase(lease);
  std::vector<etcd::Change> changes;
  std::erase_if(data_.keys, [&](const auto& item) {
    if (item.second.lease == lease) changes.push_back({item.first, std::nullopt});
    return item.second.lease == lease;
  });
  notifyWatches(changes);
}

void FakeEtcd::watch(const std::shared_ptr<Watch>& watch) {
  watch->brokenUntil = scheduler_.now();
  watches_.push_back(watch);
}

void FakeEtcd::notifyWatches(const std::vector<etcd::Change>& changes) {
  for (const auto& weak : watches_) {
    const std::shared_ptr<Watch> watch = weak.lock();
    if (!watch || watch->brokenUntil || silentWatches) continue;
    std::vector<etcd::Change> seen;
    for (const etcd::Change& change : changes)
      if (covers(watch->range, change.key)) seen.push_back(change);
    if (seen.empty()) continue;
    if (reaches(watch->member) && !dice_.chance(weather.watchBreakPercent))
      watch->onChanges(std::move(seen));
    else
      watch->brokenUntil = scheduler_.now() + dice_.between(Duration(), kWatchBreakMax);
  }
}

void FakeEtcd::setAway(bool away) {
  if (std::exchange(away_, away) == away || away) return;
  for (auto& [id, lease] : data_.leases) lease.endsAt = scheduler_.now() + lease.ttl;
}

void FakeEtcd::fill(bool applying) {
  if (!std::exchange(state.full, true)) appliesOneMore_ = applying;
}

void FakeEtcd::putBack(Data backup) {
  ++life_;
  data_ = std::move(backup);
  for (auto& [id, lease] : data_.leases) lease.endsAt = scheduler_.now() + lease.ttl;
  for (const auto& weak : watches_)
    if (const std::shared_ptr<Watch> watch = weak.lock()) watch->brokenUntil = scheduler_.now();
}

}  // namespace clusterkit::sim
