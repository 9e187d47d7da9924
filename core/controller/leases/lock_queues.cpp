#include "controller/leases/lock_queues.hpp"

#include <ranges>

namespace clusterkit {
namespace {

constexpr MonotonicTime kUntilItsTurn = MonotonicTime::max();

// The sizes include the containers' nodes, the session's id and an idempotency key.
std::size_t placeBytes(const std::string& key) { return 512 + 2 * key.size(); }
std::size_t requestBytes(const LockQueues::Request& request) {
  return 256 + request.lock.key.size() + request.lock.bytes.size() + request.by.size();
}

}  // namespace

LockQueues::Place* LockQueues::find(const std::string& key, const std::string& session) {
  const auto own = bySession_.find(session);
  if (own == bySession_.end()) return nullptr;
  const auto place = own->second.find(key);
  return place != own->second.end() ? &place->second->second : nullptr;
}

void LockQueues::dropRequest(Place& place) {
  if (place.request) bytes_ -= requestBytes(*place.request);
  place.request.reset();
}

// Returns null if there is no room.
LockQueues::Place* LockQueues::add(const std::string& key, const std::string& session) {
  if (bytes_ + placeBytes(key) > kMaxLockQueueBytes) return nullptr;
  auto& own = bySession_[session];
  if (own.size() >= kMaxLocksOfSession) return nullptr;
  const auto added = places_.try_emplace({key, ++lastNumber_}).first;
  own.emplace(key, added);
  bytes_ += placeBytes(key);
  added->second.session = session;
  added->second.keptUntil = kUntilItsTurn;
  return &added->second;
}

void LockQueues::reserve(const std::string& key, const std::string& session) {
  if (find(key, session) == nullptr) add(key, session);
}

bool LockQueues::enter(Request request, std::uint64_t waiter, MonotonicTime until) {
  Place* place = find(request.lock.key, request.lock.session);
  if (place == nullptr) place = add(request.lock.key, request.lock.session);
  if (place == nullptr) return false;
  dropRequest(*place);
  if (bytes_ + requestBytes(request) > kMaxLockQueueBytes) return false;
  bytes_ += requestBytes(request);
  place->waiter = waiter;
  place->waitsUntil = until;
  place->keptUntil = until + kTurnGrace;
  place->request = std::move(request);
  return true;
}

void LockQueues::pause(const std::string& key, const std::string& session, std::uint64_t waiter,
                       MonotonicTime keptUntil) {
  Place* place = find(key, session);
  if (place == nullptr || place->waiter != waiter) return;
  place->keptUntil = keptUntil;
  dropRequest(*place);
}

// The arguments may refer to the place itself, so that is erased last.
void LockQueues::leave(const std::string& key, const std::string& session) {
  const auto own = bySession_.find(session);
  if (own == bySession_.end()) return;
  const auto entry = own->second.extract(key);
  if (!entry) return;
  if (own->second.empty()) bySession_.erase(own);
  bytes_ -= placeBytes(key);
  dropRequest(entry.mapped()->second);
  places_.erase(entry.mapped());
}

std::vector<std::string> LockQueues::leaveAll(const std::string& session) {
  std::vector<std::string> keys;
  if (const auto own = bySession_.find(session); own != bySession_.end())
    for (const std::string& key : std::views::keys(own->second)) keys.push_back(key);
  for (const std::string& key : keys) leave(key, session);
  return keys;
}

const LockQueues::Place* LockQueues::turn(const std::string& key, MonotonicTime now) {
  for (auto at = places_.lower_bound({key, 0}); at != places_.end() && at->first.first == key;) {
    // Reservations that follow each other share their grace.
    for (auto same = at;
         same != places_.end() && same->first.first == key && same->second.keptUntil == kUntilItsTurn; ++same)
      same->second.keptUntil = now + kTurnGrace;
    const Place& place = at++->second;
    if (now < place.keptUntil) return &place;
    leave(key, place.session);
  }
  return nullptr;
}

bool LockQueues::hasQueue(const std::string& key) const {
  const auto first = places_.lower_bound({key, 0});
  return first != places_.end() && first->first.first == key;
}

}  // namespace clusterkit
