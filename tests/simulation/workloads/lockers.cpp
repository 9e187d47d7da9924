#include "simulation/workloads/lockers.hpp"

#include <algorithm>
#include <utility>

#include "cluster/codec/command_codec.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kTtl = 1s, kLockLimit = 2s;
constexpr const char* kKey = "lock";

}  // namespace

Lockers::Lockers(Cluster& cluster) : cluster_(cluster), dice_(cluster.plan().seed ^ 0x6c6f636bu) {
  if (cluster.plan().waitsForLocks)
    programs_.resize(dice_.between(3, 6));
  else if (cluster.plan().duties && dice_.oneIn(2))
    programs_.resize(dice_.between(2, 4));
}

void Lockers::begin() {
  for (Program& program : programs_) turn(program);
}

void Lockers::turn(Program& program) {
  if (stopped_) return;
  cluster_.scheduler().after(dice_.between(Duration(1ms), Duration(200ms)),
                             [this, &program] { turn(program); });
  const std::vector<SimNode*> nodes = cluster_.running();
  if (nodes.empty() || cluster_.scheduler().now() < program.patienceEnds) return;
  SimNode* chosen = dice_.pick(nodes);
  // A deposed leader has the stalest state.
  if (dice_.oneIn(3))
    for (SimNode* other : nodes)
      if (other->leads() && (!chosen->leads() || other->term() < chosen->term())) chosen = other;
  SimNode& node = *chosen;
  if (!node.coordinator().current().exists()) return;
  checkRefused(node);
  if (program.session.empty()) return create(program, node);
  if (cluster_.scheduler().now() >= program.renewedAt + kTtl)
    return dice_.oneIn(3) ? renew(program, node) : create(program, node);
  if (dice_.oneIn(12)) {  // it falls silent
    newRequest(program, dice_.between(Duration(), 2 * kTtl));
    return;
  }
  if (!program.lock && dice_.oneIn(2))
    return cluster_.plan().waitsForLocks && !dice_.oneIn(8) ? wait(program, node) : acquire(program, node);
  if (program.lock && dice_.oneIn(4)) return release(program, node);
  renew(program, node);
}

std::uint64_t Lockers::newRequest(Program& program, Duration patience) {
  program.patienceEnds = cluster_.scheduler().now() + patience;
  return ++program.request;
}

bool Lockers::waitsFor(Program& program, std::uint64_t request, SimNode& node) {
  if (program.request != request || !node.power().isOn()) return false;
  program.patienceEnds = {};
  return true;
}

void Lockers::create(Program& program, SimNode& node) {
  program.session.clear();
  program.waiter = 0;
  program.lock = LogIndex();
  const MonotonicTime begun = cluster_.scheduler().now();
  const SessionSpec spec{.ttl = kTtl, .lockDelay = dice_.between(Duration(), Duration(500ms))};
  node.coordinator().propose(
      CreateSession{spec}, {}, begun + kLockLimit,
      [this, &program, &node, begun, request = newRequest(program, kLockLimit)](const WriteResult& result) {
        if (!waitsFor(program, request, node)) return;
        if (result.fate != WriteResult::Fate::Applied || !result.outcome.applied()) return;
        program.session = sessionId(node.coordinator().current().facts->seed, result.outcome.index);
        program.renewedAt = begun;
      });
}

void Lockers::renew(Program& program, SimNode& node) {
  const MonotonicTime begun = cluster_.scheduler().now();
  node.gate().ask(
      RenewSessionDuty{program.session}, begun + kLockLimit,
      [this, &program, &node, begun, session = program.session, invoked = cluster_.oracle().leases.tick(),
       request = newRequest(program, kLockLimit)](const Result<DutyResult>& result) {
        if (node.power().isOn()) cluster_.oracle().leases.sessionRenewed(invoked, session, result);
        if (waitsFor(program, request, node) && result) program.renewedAt = begun;
      });
}

void Lockers::acquire(Program& program, SimNode& node) {
  Command command;
  command.body = AcquireLock{kKey, text(program.request), program.session};
  node.gate().ask(
      AcquireLockDuty{encodeCommand(command)}, cluster_.scheduler().now() + kLockLimit,
      [this, &program, &node, session = program.session, invoked = cluster_.oracle().leases.tick(),
       request = newRequest(program, kLockLimit)](const Result<DutyResult>& result) {
        if (node.power().isOn()) cluster_.oracle().leases.lockRequested(invoked, kKey, session, result);
        if (!waitsFor(program, request, node) || !result) return;
        if (result.value().outcomeCode == static_cast<std::uint32_t>(OutcomeCode::Applied))
          took(program, LogIndex(result.value().outcomeVersion));
      });
}

// Joins the queue, or ends the wait and learns its result.
void Lockers::wait(Program& program, SimNode& node) {
  const bool ends = program.waiter != 0;
  const std::uint64_t waiter = ends ? std::exchange(program.waiter, 0) : ++lastWaiter_;
  const std::string value = "waiter " + text(waiter);
  Command command;
  command.body = AcquireLock{kKey, value, program.session};
  const Duration time = ends ? Duration() : dice_.between(Duration(1ms), Duration(2s));
  node.gate().ask(AcquireLockDuty{encodeCommand(command), waiter, time},
                  cluster_.scheduler().now() + kLockLimit,
                  [this, &program, &node, waiter, value,
                   request = newRequest(program, kLockLimit)](const Result<DutyResult>& result) {
                    if (!waitsFor(program, request, node) || !result) return;
                    const auto code = static_cast<OutcomeCode>(result.value().outcomeCode);
                    if (result.value().queuedIn)
                      program.waiter = waiter;
                    else if (code == OutcomeCode::Applied)
                      took(program, LogIndex(result.value().outcomeVersion));
                    else if (code != OutcomeCode::NoSession)
                      refused_.insert(value);
                  });
}

void Lockers::checkRefused(const SimNode& node) {
  const StoredValue* value = node.coordinator().current().findValue(kKey);
  if (value != nullptr && refused_.contains(std::string(value->bytes)))
    cluster_.verdict().broken("LocksExclude",
                              "the refused " + std::string(value->bytes) + " has got the lock");
}

// A release without a response may be applied later and free a reacquired lock, so the session is abandoned.
void Lockers::release(Program& program, SimNode& node) {
  const std::string session = std::exchange(program.session, {});
  program.waiter = 0;
  program.lock = LogIndex();
  node.coordinator().propose(
      ReleaseLock{kKey, "", session}, {}, cluster_.scheduler().now() + kLockLimit,
      [this, &program, &node, session, request = newRequest(program, kLockLimit)](const WriteResult& result) {
        if (waitsFor(program, request, node) && result.fate != WriteResult::Fate::Unknown)
          program.session = session;
      });
}

bool Lockers::holds(const Program& program) const {
  return program.lock && cluster_.scheduler().now() < program.renewedAt + kTtl;
}

void Lockers::took(Program& program, LogIndex lock) {
  program.lock = lock;
  if (!holds(program)) return;
  ++acquired_;
  for (const Program& other : programs_)
    if (&other != &program && holds(other))
      cluster_.verdict().broken("LocksExclude", "two programs hold the lock, with the numbers " +
                                                    text(other.lock.value) + " and " + text(lock.value));
  if (lock < highest_)
    cluster_.verdict().broken(
        "LocksExclude", "the fencing number " + text(lock.value) + " comes after " + text(highest_.value));
  highest_ = std::max(highest_, lock);
}

}  // namespace clusterkit::sim
