#include "simulation/world/node.hpp"

#include <algorithm>

#include "cluster/replication/serving_monitor.hpp"

namespace clusterkit::sim {

NodeSpec nodeSpecOf(MemberId member, std::uint64_t boot) {
  NodeSpec spec;
  spec.id = "node-" + std::to_string(member.value);
  spec.member = member;
  spec.boot = boot;
  spec.httpAddress = spec.transportAddress = "member-" + std::to_string(member.value);
  spec.version = versionWithLevel("0.9.0", kNewestLevel);
  spec.weight = static_cast<std::uint32_t>(1 + boot % 3);  // a restart may bring another configuration
  return spec;
}

NodeSpec nodeSpecIn(const Plan& plan, MemberId member, std::uint64_t boot) {
  NodeSpec spec = nodeSpecOf(member, boot);
  if (boot == 1 && member.value <= plan.nodes) spec.version = versionWithLevel("0.9.0", plan.level);
  if (plan.hostsPrograms)
    spec.services = {{"store-0", "", "host", static_cast<std::uint32_t>(member.value), {}, {}}};
  return spec;
}

SimNode::SimNode(const NodeParts& parts, const NodeIdentity& identity, Disk& disk,
                 std::span<const MemberId> everybody)
    : parts_(parts),
      identity_(identity),
      plugins_(identity.plugins != nullptr ? *identity.plugins
                                           : NodePlugins{.recorded = {parts.plan.engine.has_value()}}),
      disk_(disk),
      power_(parts.somebodyLostPower),
      storeParts_{identity.member,
                  disk,
                  power_,
                  parts.dice,
                  parts.trace,
                  parts.witness,
                  parts.plan.snapshotPiece,
                  parts.plan.lazySyncDelay},
      transportParts_(transportParts(setup().secondTransport, disk)),
      storeConfig_(configOf(storeParts_, "store")),
      transportConfig_(configOf(transportParts_, "transport")),
      log_(parts.trace, identity.member),
      loop_(parts.scheduler),
      engineParts_{identity.member, parts.etcd, loop_, power_,
                   parts.plan.engine ? parts.plan.engine->settings : etcd::LogSettings()},
      consensusConfig_(setup().etcd ? configOf(engineParts_, "consensus") : parts.plan.raft.config()),
      workers_(loop_),
      coordinator_(loop_, log_,
                   [this](const std::string& reason) { fatal(reason, PluginExit::InvariantBroken); }) {
  const StackChoices choices{{diskStoreComponent(), storeConfig_},
                             {networkTransportComponent(), transportConfig_},
                             {setup().etcd ? etcdComponent() : raftComponent(), consensusConfig_}};
  ConsensusListener& listener = *this;
  stack_.emplace(choices, StackServices{loop_, workers_, log_, metrics_}, listener,
                 [this](const std::string& reason, PluginExit exit) { fatal(reason, exit); });
  if (parts.plan.swaps) addStandbys();
  coordinator_.addObserver(*this);
  coordinator_.attach(*stack_, identity_.member, identity_.boot);
  coordinator_.peers().setCluster(identity_.cluster);
  if (parts_.plan.duties) takeDuties(*parts_.plan.duties);
  for (const MemberId peer : everybody) introduce(peer);
  parts_.trace.note(Step::Started, identity_.member.value, identity_.boot);
  start();
}

// The stack first, as if the process were gone; then what it had to leave behind.
SimNode::~SimNode() = default;

void SimNode::takeDuties(const ControllerOptions& options) {
  const NodeSpec self = spec();
  const LeaderDuties::Parts parts{loop_, log_, coordinator_, stack_->transport(), stack_->consensus()};
  duties_.emplace(parts, options, LeaderDuties::Founding{parts_.plan.facts, self}, self);
}

SimNode::Duties::Duties(const LeaderDuties::Parts& parts, const ControllerOptions& options,
                        LeaderDuties::Founding founding, const NodeSpec& self)
    : leader(parts, options, std::move(founding)),
      gate(parts.coordinator, leader),
      announcer(parts.loop, parts.coordinator, gate, parts.log, self),
      storeWatch(parts.loop, parts.coordinator) {}

void SimNode::takeSinks() {
  if (parts_.plan.sinks.empty()) return;
  const SinkParts parts{identity_.member, loop_, power_, parts_.dice, parts_.witness, parts_.calmSinks};
  sinks_.emplace(parts, parts_.plan, disk_, log_, coordinator_, stack_->store(), identity_.boot);
  if (duties_) duties_->leader.readSinksFrom([this] { return sinks_->journal().progress(); });
}

void SimNode::introduce(MemberId peer) {
  if (peer != identity_.member)
    stack_->transport().addCandidate({peer, "member-" + std::to_string(peer.value), ""});
}

void SimNode::start() {
  stack_->startStore([this](Result<StoreImage> image) {
    if (!image.ok()) return fatal(image.failure().text, PluginExit::StoreFailed);
    parts_.plan.swaps ? openLog(image.value()) : startWith(image.value(), {});
  });
}

void SimNode::startWith(const StoreImage& image, const LogName& log) {
  stack_->startTransport(identity_.member);
  takeSinks();
  if (parts_.plan.hostsPrograms) programs_.emplace(loop_, log_, coordinator_, duties_->leader);
  if (parts_.plan.swaps) takeSwaps(log);
  running_ = true;
  startConsensus(image.empty() ? identity_.empty : BootKind::Restart, log.number);
}

void SimNode::startConsensus(BootKind kind, std::uint64_t log) try {
  stack_->startConsensus({kind,
                          logIdOf(identity_.cluster, log),
                          {identity_.member, spec().transportAddress, ""},
                          identity_.boot,
                          identity_.boot - 1});
  // Without the monitor, a leader with slow links could stay, and no other node could renew its primary lease.
  if (parts_.plan.hostsPrograms) coordinator_.serving().start();
} catch (const PluginError& error) {
  fatal(error.what(), PluginExit::PluginFailed);
}

NodeSpec SimNode::spec() const {
  NodeSpec self = nodeSpecIn(parts_.plan, identity_.member, identity_.boot);
  if (setup().secondTransport) self.transportAddress = "second-" + std::to_string(self.member.value);
  return self;
}

NetworkTransportParts SimNode::transportParts(bool second, const Disk& disk) {
  return {second ? *parts_.secondNetwork : parts_.network,
          power_,
          parts_.witness,
          disk,
          parts_.dice,
          identity_.version,
          second ? "second-" : "member-"};
}

void SimNode::fatal(const std::string& reason, PluginExit exit) {
  if (!power_.isOn()) return;
  power_.cut();
  parts_.trace.note(Step::Ended, identity_.member.value, static_cast<std::uint64_t>(exit));
  parts_.witness.ended(identity_.member, reason, exit == PluginExit::StoreFailed);
}

bool SimNode::commit(std::span<const Committed> entries) {
  if (!power_.isOn()) return false;
  if (parts_.plan.swaps) return commitUpToSeal(entries);
  // A batch that the coordinator has refused is offered again.
  const auto firstNew = std::ranges::upper_bound(entries, offered_, {}, &Committed::index);
  if (firstNew != entries.end()) parts_.witness.committed(identity_.member, {firstNew, entries.end()});
  offered_ = entries.back().index;
  return coordinator_.commit(entries);
}

void SimNode::role(Role role, Term term, MemberId leader) {
  parts_.trace.note(Step::Role, identity_.member.value, static_cast<std::uint64_t>(role), term.value);
  if (power_.isOn()) parts_.witness.role(identity_.member, role, term, leader);
  coordinator_.role(role, term, leader);
  role_ = coordinator_.membership()->role;  // The roles of a sealed log do not count.
  term_ = term;
}

void SimNode::members(std::span<const Member> members, LogIndex index) {
  if (power_.isOn()) parts_.witness.members(identity_.member, members, index);
  coordinator_.members(members, index);
}

void SimNode::snapshot(const SnapshotMeta& meta) { coordinator_.snapshot(meta); }

void SimNode::restore(const SnapshotMeta& meta, Restored restored) {
  parts_.trace.note(Step::Restored, identity_.member.value, meta.index.value);
  if (power_.isOn()) parts_.witness.restoring(identity_.member);
  coordinator_.restore(meta, std::move(restored));
}

void SimNode::onState(const ClusterState& state, Events events) {
  if (!power_.isOn()) return;
  const auto hash = coordinator_.stateHashAt(state.appliedIndex);
  parts_.witness.state(identity_.member, state, hash.value(), events);
}

}  // namespace clusterkit::sim
