#include "log/engine_consensus.hpp"

#include <chrono>
#include <string>
#include <utility>

#include "log/log_node.hpp"
#include "log/wire/stored.hpp"

namespace clusterkit::etcd {
namespace {

// How long stop() waits for the revocation of the lease. The host gives a consensus longer than this to stop.
constexpr std::uint64_t kFarewellNs = 250'000'000;

}  // namespace

EngineConsensus::EngineConsensus(Host host, LogSettings settings, std::unique_ptr<Engine> engine)
    : host_(host),
      settings_(std::move(settings)),
      engine_(std::move(engine)),
      stopTimer_(host, [this] { finishStop(); }) {}

// An instance that was only probed gets no stop().
EngineConsensus::~EngineConsensus() {
  if (engineRuns_ && !node_) engine_->stop();
}

void EngineConsensus::startEngine() {
  if (!engineRuns_) engine_->start();
  engineRuns_ = true;
}

void EngineConsensus::probe(const ck_swap_probe& request, ck_token token) noexcept {
  try {
    if (request.max_message != 0) checkMessageSize(settings_, request.max_message);
    startEngine();
    probe_.run(request, token);
  } catch (...) {
    host_.fail(token, currentError());
  }
}

template <class Event>
void EngineConsensus::handle(Event&& event) {
  if (node_) node_->context.handle(std::forward<Event>(event));
}

bool EngineConsensus::serves(ck_token token) const {
  if (node_ && !stopping_ && node_->replica.isLoaded()) return true;
  host_.fail(token, CK_UNAVAILABLE, stopping_ ? "the consensus stops" : "the log is being read");
  return false;
}

void EngineConsensus::start(const ck_cluster_boot& boot) {
  auto node = std::make_unique<LogNode>(host_, settings_, *engine_, boot);
  startEngine();
  node_ = std::move(node);
  node_->context.stepSoon();
}

void EngineConsensus::propose(const ck_span* commands, std::uint64_t count, ck_token first) {
  std::uint64_t i = 0;
  while (i < count && !serves(first + i)) ++i;
  // All commands are proposed in one event, so that they become one batch.
  handle([&] {
    for (; i < count; ++i) node_->appender.propose(view(commands[i]), first + i);
  });
}

void EngineConsensus::barrier(ck_token token) {
  if (serves(token)) handle([&] { node_->barriers.add(token); });
}

void EngineConsensus::changeMembers(const ck_member_change& change, ck_token token) {
  if (change.kind > CK_CHANGE_UPDATE_PEER)
    host_.fail(token, CK_UNSUPPORTED, "unknown change of members " + std::to_string(change.kind));
  else if (serves(token))
    handle([&] { node_->appender.change({change.kind, memberOf(change.peer)}, token); });
}

void EngineConsensus::stepDown(std::uint64_t to, ck_token token) {
  if (serves(token)) handle([&] { node_->leadership.stepDown(to, token); });
}

void EngineConsensus::applied(std::uint64_t) {
  handle([&] { node_->replica.onApplied(); });
}

void EngineConsensus::compact(const ck_snap_meta& meta) {
  handle([&] { node_->replica.onSnapshot(meta); });
}

void EngineConsensus::onMessage(std::uint64_t from, std::uint32_t, Buffer message) {
  handle([&] { node_->peers.onMessage(from, message.bytes()); });
}

void EngineConsensus::onPeer(std::uint64_t member, bool up) {
  if (up) handle([&] { node_->peers.onPeerUp(member); });
}

void EngineConsensus::onDurable(std::uint64_t uptoSeq, const ck_error* error) {
  if (error != nullptr)
    throw Error(error->code, std::string("the store failed: ") + error->msg, error->os_errno);
  handle([&] { node_->replica.onDurable(uptoSeq); });
}

void EngineConsensus::onStoreWritable() {
  handle([&] { node_->replica.onWritable(); });
}

void EngineConsensus::onTransportWritable(std::uint64_t member, std::uint32_t) { onPeer(member, true); }

ck_status EngineConsensus::status(ck_consensus_status& out) {
  if (!node_ || stopping_ || !node_->replica.isLoaded()) return CK_UNAVAILABLE;
  node_->fill(out);
  return CK_OK;
}

EngineReport EngineConsensus::engineReport() const {
  EngineReport report;
  report.name = "etcd";
  report.maxCommand = settings_.maxEntry;
  report.failover = settings_.lease + std::chrono::seconds(1);
  if (node_ && !stopping_) node_->fill(report);
  return report;
}

// Revoking the lease deletes this member's keys, so neither a successor nor its own next run has to wait.
void EngineConsensus::stop(ck_token token) {
  stopping_ = true;
  stopToken_ = token;
  const LeaseId lease = node_ ? node_->presence.lease() : 0;
  if (node_) node_->context.stop();
  stopTimer_.startAt(host_.now() + (lease != 0 ? kFarewellNs : 0));
  if (lease != 0) engine_->revoke(lease, [this](const Response&) { stopTimer_.startAt(host_.now()); });
}

void EngineConsensus::finishStop() {
  engineRuns_ = false;
  engine_->stop();
  host_.complete(stopToken_, CK_OK);
}

}  // namespace clusterkit::etcd
