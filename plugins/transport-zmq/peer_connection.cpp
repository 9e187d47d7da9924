#include "peer_connection.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace clusterkit::zmq {
namespace {

constexpr std::uint64_t ms = 1'000'000;
constexpr std::uint64_t greetingTime = 2000 * ms;  // for an answer to the first hello
constexpr std::uint64_t probeTime = 200 * ms;      // for an answer to a probe: below an election timeout
constexpr std::uint64_t retryDelay = 100 * ms;     // after a connection that came to nothing
constexpr std::uint64_t refusedDelay = 1000 * ms;  // after an answer that will not change by itself
constexpr std::uint64_t askAddressEvery = 1000 * ms;
constexpr std::uint64_t sweepEvery = 100 * ms;
constexpr std::uint64_t stuckTime = 3000 * ms;
constexpr std::uint64_t unusedTime = 10'000 * ms;  // after which a link on demand is closed

FrameHeader headerOf(std::uint64_t from, std::uint64_t to, std::uint64_t incarnation, std::uint32_t lane) {
  return {FrameKind::data, static_cast<std::uint8_t>(lane), from, to, incarnation, 0};
}

}  // namespace

PeerConnection::PeerConnection(Wiring& wiring, std::shared_ptr<Peer> peer)
    : wiring_(wiring),
      peer_(std::move(peer)),
      incarnation_(wiring.randomNumber()),
      lanes_{Lane(headerOf(wiring.localMember, peer_->member, incarnation_, CK_LANE_CONTROL), peer_),
             Lane(headerOf(wiring.localMember, peer_->member, incarnation_, CK_LANE_LOG), peer_),
             Lane(headerOf(wiring.localMember, peer_->member, incarnation_, CK_LANE_BULK), peer_)} {}

void PeerConnection::setOnDemand(bool onDemand, std::uint64_t now) {
  if (std::exchange(onDemand_, onDemand) == onDemand) return;
  usedAt_ = state_ == State::idle ? 0 : now;
  dirty_ = dirty_ || state_ == State::up;  // for the lanes that stay connected
  if (!onDemand && rests()) guard(now, &PeerConnection::open);
}

bool PeerConnection::isNeeded(std::uint64_t now) const {
  if (!onDemand_ || (usedAt_ != 0 && now < usedAt_ + unusedTime)) return true;
  return std::any_of(lanes_.begin(), lanes_.end(), [](const Lane& lane) { return !lane.empty(); });
}

bool PeerConnection::isDormant() const {
  return rests() && !dirty_ && !monitor_ && deadline() == std::numeric_limits<std::uint64_t>::max() &&
         std::ranges::all_of(peer_->credit, [](const LaneCredit& credit) { return credit.used() == 0; }) &&
         !hasCreditNews();
}

void PeerConnection::dial(const Target& target, std::uint64_t now) {
  fallDown(CK_UNAVAILABLE, "the address has changed");
  target_ = target;
  lastReason_.clear();
  guard(now, &PeerConnection::open);
}

void PeerConnection::resolved(const std::vector<std::string>& addresses, const std::string& problem,
                              std::uint64_t now) {
  if (state_ == State::up) return;
  if (!problem.empty()) return fallDown(CK_NOT_FOUND, problem);
  if (addresses != target_.addresses) return dial({addresses, target_.key, true, target_.hasKey}, now);
  // One that was given up or left out may be the peer's by now.
  if (state_ == State::connecting && attempts_.size() < addresses.size()) guard(now, &PeerConnection::open);
}

void PeerConnection::unreachable(ck_status status, const std::string& why) {
  closeAll();
  target_ = {};
  askAddressAt_ = 0;
  fallDown(status, why);
}

bool PeerConnection::enqueue(Outgoing::Ptr message, std::uint64_t now) {
  const std::uint32_t lane = message->lane();
  // Otherwise the heartbeats for a dead peer would pile up until its lane is full.
  if (state_ != State::up && lane == CK_LANE_CONTROL) lanes_[lane].dropExpired(now);
  const bool first = lanes_[lane].empty();
  lanes_[lane].push(std::move(message));
  usedAt_ = now;
  if (onDemand_ && rests()) {
    reopenAt_ = now;
    return true;
  }
  if (state_ != State::up || !first) return false;
  if (lane == CK_LANE_CONTROL && awaitsReply()) {
    // A send looks into the socket's mailbox and would swallow the signal that the reply is there.
    dirty_ = true;
    return true;
  }
  try {
    flush(lane, now);
  } catch (const ::zmq::error_t&) {
    closeAndRetry(now, retryDelay);
    return true;
  }
  return connections_[lane] && connections_[lane]->blocked;
}

void PeerConnection::probe(std::uint64_t now) {
  if (state_ != State::up || probing_) return;
  nonce_ = wiring_.randomNumber();
  probing_ = helloUnsent_ = dirty_ = true;
  answerBy_ = now + probeTime;
}

void PeerConnection::service(std::uint64_t now) { guard(now, &PeerConnection::step); }

// A socket error (no descriptor left, a context that is going down) costs this link a retry, not the thread.
void PeerConnection::guard(std::uint64_t now, void (PeerConnection::*work)(std::uint64_t)) {
  try {
    (this->*work)(now);
  } catch (const ::zmq::error_t& e) {
    fallDown(CK_IO, std::string("ZeroMQ: ") + e.what());
    closeAndRetry(now, refusedDelay);
  }
}

void PeerConnection::step(std::uint64_t now) {
  dirty_ = false;
  readAttempts(now);
  readMonitor(now);
  if (helloUnsent_) sayHello();
  if (awaitsReply()) readReplies(now);
  if (state_ == State::up)
    for (std::uint32_t lane = 0; lane < CK_LANE_COUNT; ++lane) flush(lane, now);
  checkDeadlines(now);
  reportRefills();
}

void PeerConnection::open(std::uint64_t now) {
  closeAll();
  if (onDemand_)
    for (Lane& lane : lanes_) lane.dropExpired(now);
  if (!isNeeded(now)) {
    askAddressAt_ = 0;
    return;
  }
  // Nobody has asked while a link on demand rested: the name may lead elsewhere by now.
  if (target_.named && askAddressAt_ == 0) askAddressAt_ = onDemand_ ? now : now + askAddressEvery;
  const std::string avoided = std::exchange(avoided_, {});
  for (const std::string& address : target_.addresses) {
    if (address == avoided) continue;
    Attempt attempt{address, makeDealer(wiring_, CK_LANE_CONTROL, address, target_.key), nullptr};
    attempt.monitor = std::make_unique<Monitor>(wiring_, attempt.dealer);
    attempt.dealer.connect(address);
    attempts_.push_back(std::move(attempt));
  }
  if (attempts_.empty()) return;
  state_ = State::connecting;
  dirty_ = true;  // a socket signals its descriptor only after it was once found empty
}

void PeerConnection::closeAll() {
  attempts_.clear();
  monitor_.reset();
  for (auto& connection : connections_) connection.reset();
  state_ = State::idle;
  helloUnsent_ = probing_ = false;
  answerBy_ = reopenAt_ = 0;
}

void PeerConnection::closeAndRetry(std::uint64_t now, std::uint64_t delay) {
  closeAll();
  if (!target_.addresses.empty()) reopenAt_ = now + delay;
}

void PeerConnection::closeUnused(std::uint64_t now) {
  if (!onDemand_ || state_ == State::idle || now < usedAt_ + unusedTime) return;
  for (Lane& lane : lanes_) lane.dropExpired(now);
  if (isNeeded(now)) {
    usedAt_ = now;
    return;
  }
  fallDown(CK_OK, "");
  closeAll();
  askAddressAt_ = 0;
}

// Something else than the peer answers at this address. `delay` counts where there is no other one.
void PeerConnection::closeAndTryOthers(std::uint64_t now, std::uint64_t delay) {
  const bool others = target_.addresses.size() > 1;
  if (others) avoided_ = address_;
  closeAndRetry(now, others ? retryDelay : delay);
}

void PeerConnection::readAttempts(std::uint64_t now) {
  for (auto attempt = attempts_.begin(); attempt != attempts_.end();) {
    const auto event = attempt->monitor->next();
    if (!event) {
      ++attempt;
      continue;
    }
    if (*event == ConnectionEvent::ready) {
      address_ = attempt->address;
      monitor_ = std::move(attempt->monitor);
      connections_[CK_LANE_CONTROL].emplace(Connection{std::move(attempt->dealer)});
      attempts_.clear();
      return startGreeting(now);
    }
    attempt = attempts_.erase(attempt);
    if (!attempts_.empty()) continue;
    const bool refused = *event == ConnectionEvent::refused;
    if (refused) fallDown(CK_DENIED, "the other side refuses our key");
    // It may have closed before we read what it speaks.
    const bool isKeyMissing = target_.hasKey && target_.key.empty() && !wiring_.settings.keys.present();
    if (*event == ConnectionEvent::otherMechanism || isKeyMissing) blameKeys();
    return closeAndRetry(now, refused ? refusedDelay : retryDelay);
  }
}

void PeerConnection::blameKeys() {
  if (!target_.key.empty()) return fallDown(CK_INVALID, "the peer uses no keys, but this node does");
  // A node with keys has dialled without: the peer has got one, too, and its record is on its way.
  if (wiring_.settings.keys.present()) return;
  fallDown(CK_INVALID,
           "the peer has a public key, but this node has no secret_key; cluster.secret_file gives it one");
}

void PeerConnection::readMonitor(std::uint64_t now) {
  while (monitor_) {
    const auto event = monitor_->next();
    if (!event) return;
    switch (*event) {
      case ConnectionEvent::ready: startGreeting(now); break;
      case ConnectionEvent::refused:
        fallDown(CK_DENIED, "the other side refuses our key");
        closeAndRetry(now, refusedDelay);
        break;
      case ConnectionEvent::otherMechanism:
      case ConnectionEvent::lost: {
        // libzmq would redial by itself, but not after every kind of end; a new socket is always clean.
        const bool worked = state_ == State::up;
        fallDown(CK_UNAVAILABLE, "the connection was lost");
        worked ? open(now) : closeAndRetry(now, retryDelay);
        break;
      }
    }
  }
}

void PeerConnection::startGreeting(std::uint64_t now) {
  state_ = State::greeting;
  nonce_ = wiring_.randomNumber();
  helloUnsent_ = true;
  answerBy_ = now + greetingTime;
  sayHello();
}

void PeerConnection::sayHello() {
  ::zmq::socket_t& control = connections_[CK_LANE_CONTROL]->dealer;
  if (!canSend(control)) return;
  ::zmq::message_t hello(frameHeaderSize);
  encode({FrameKind::hello, CK_LANE_CONTROL, wiring_.localMember, peer_->member, incarnation_, nonce_},
         static_cast<std::uint8_t*>(hello.data()));
  if (control.send(hello, ::zmq::send_flags::dontwait)) helloUnsent_ = false;
}

void PeerConnection::readReplies(std::uint64_t now) {
  ::zmq::message_t reply;
  while (connections_[CK_LANE_CONTROL]->dealer.recv(reply, ::zmq::recv_flags::dontwait)) {
    const auto header = decode(static_cast<const std::uint8_t*>(reply.data()), reply.size());
    if (!header || header->kind != FrameKind::helloAck || header->sequence != nonce_) continue;
    if (header->from == peer_->member) return becomeUp(now);
    fallDown(CK_DENIED, "another member responds at this address");
    return closeAndTryOthers(now, refusedDelay);
  }
}

void PeerConnection::becomeUp(std::uint64_t now) {
  probing_ = helloUnsent_ = false;
  answerBy_ = askAddressAt_ = 0;
  if (state_ == State::up) return;
  state_ = State::up;
  usedAt_ = now;
  lastReason_.clear();
  peer_->counters.up.store(true, std::memory_order_relaxed);
  peer_->counters.connects.fetch_add(1, std::memory_order_relaxed);
  wiring_.upcalls.emplace_back(PeerChanged{peer_->member, true, CK_OK, ""});
}

// It takes messages once it is connected.
void PeerConnection::connectLane(std::uint32_t lane, std::uint64_t now) {
  connections_[lane].emplace(Connection{makeDealer(wiring_, lane, address_, target_.key), true, now});
  connections_[lane]->dealer.connect(address_);
}

// Told when it was up, and when the reason is one that somebody has to do something about.
void PeerConnection::fallDown(ck_status status, const std::string& why) {
  const bool wasUp = peer_->counters.up.exchange(false, std::memory_order_relaxed);
  if (state_ == State::up) state_ = State::idle;
  const bool actionable = status == CK_DENIED || status == CK_INVALID || status == CK_NOT_FOUND;
  if (wasUp || (actionable && why != lastReason_))
    wiring_.upcalls.emplace_back(PeerChanged{peer_->member, false, status, why});
  if (actionable) lastReason_ = why;
}

// A write that is passed on must not need a new connection: the peer may have no descriptor left for one.
bool PeerConnection::staysConnected(std::uint32_t lane) const { return !onDemand_ && lane == CK_LANE_LOG; }

void PeerConnection::flush(std::uint32_t lane, std::uint64_t now) {
  auto& connection = connections_[lane];
  if (!connection) {
    if (lanes_[lane].empty() && !staysConnected(lane)) return;
    connectLane(lane, now);
  }
  const bool wasBlocked = connection->blocked;
  connection->blocked = !lanes_[lane].flush(connection->dealer, now);
  if (connection->blocked && !wasBlocked) connection->quietSince = now;
}

// libzmq redials these two lanes by itself, except after a protocol or key error: then the socket is dead for
// good and nobody says so. Recognized by messages that wait while libzmq holds none.
void PeerConnection::reopenStuckLane(std::uint32_t lane, std::uint64_t now) {
  auto& connection = connections_[lane];
  if (!connection || !connection->blocked || now < connection->quietSince + stuckTime) return;
  connection->quietSince = now;
  if (peer_->credit[lane].used() > lanes_[lane].waitingBytes()) return;
  connectLane(lane, now);
}

void PeerConnection::checkDeadlines(std::uint64_t now) {
  if (answerBy_ != 0 && now >= answerBy_) {
    const bool wasProbe = probing_;
    fallDown(CK_TIMEOUT, "no response to a hello");
    wasProbe ? open(now) : closeAndTryOthers(now, retryDelay);
  }
  if (reopenAt_ != 0 && now >= reopenAt_) open(now);
  if (askAddressAt_ != 0 && now >= askAddressAt_) {
    wiring_.upcalls.emplace_back(AddressNeeded{peer_->member});
    askAddressAt_ = now + askAddressEvery;
  }
  if (state_ == State::up)
    for (std::uint32_t lane = CK_LANE_LOG; lane < CK_LANE_COUNT; ++lane) reopenStuckLane(lane, now);
  closeUnused(now);
  sweepExpired(now);
}

// While somebody waits for room, what has expired must not occupy it.
void PeerConnection::sweepExpired(std::uint64_t now) {
  const bool starved = std::any_of(peer_->credit.begin(), peer_->credit.end(),
                                   [](const LaneCredit& c) { return c.starved(); });
  if (starved && now >= sweepAt_) {
    for (Lane& lane : lanes_) lane.dropExpired(now);
    sweepAt_ = now + sweepEvery;
  }
  if (!starved) sweepAt_ = 0;
}

void PeerConnection::reportRefills() {
  for (std::uint32_t lane = 0; lane < CK_LANE_COUNT; ++lane)
    if (peer_->credit[lane].takeRefilled()) wiring_.upcalls.emplace_back(LaneWritable{peer_->member, lane});
}

bool PeerConnection::hasCreditNews() const {
  return std::any_of(peer_->credit.begin(), peer_->credit.end(),
                     [&](const LaneCredit& c) { return c.refilled() || (sweepAt_ == 0 && c.starved()); });
}

void PeerConnection::releaseWaiters() {
  for (std::uint32_t lane = 0; lane < CK_LANE_COUNT; ++lane) {
    const bool refilled = peer_->credit[lane].takeRefilled();
    if (peer_->credit[lane].takeStarved() || refilled)
      wiring_.upcalls.emplace_back(LaneWritable{peer_->member, lane});
  }
}

void PeerConnection::addWaits(std::vector<pollfd>& out) const {
  for (const Attempt& attempt : attempts_) out.push_back({attempt.monitor->descriptor(), POLLIN, 0});
  if (monitor_) out.push_back({monitor_->descriptor(), POLLIN, 0});
  for (std::uint32_t lane = 0; lane < CK_LANE_COUNT; ++lane) {
    const auto& connection = connections_[lane];
    if (!connection) continue;
    const bool replies = lane == CK_LANE_CONTROL && awaitsReply();
    if (connection->blocked || replies) out.push_back({descriptorOf(connection->dealer), POLLIN, 0});
  }
}

std::uint64_t PeerConnection::deadline() const {
  std::uint64_t first = std::numeric_limits<std::uint64_t>::max();
  for (const std::uint64_t at : {answerBy_, reopenAt_, askAddressAt_, sweepAt_})
    if (at != 0) first = std::min(first, at);
  for (std::uint32_t lane = CK_LANE_LOG; lane < CK_LANE_COUNT; ++lane)
    if (connections_[lane] && connections_[lane]->blocked)
      first = std::min(first, connections_[lane]->quietSince + stuckTime);
  if (onDemand_ && state_ != State::idle) first = std::min(first, usedAt_ + unusedTime);
  return first;
}

}  // namespace clusterkit::zmq
