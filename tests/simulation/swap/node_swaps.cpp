// What a simulated node does in a run with swaps. It stands for core/node around the real core/swap.
#include <clusterkit/consensus_swap.h>

#include "base/exit_code.hpp"
#include "simulation/world/node.hpp"

namespace clusterkit::sim {

namespace {

// This stands for a plugin that offers fewer of the optional interfaces.
template <bool recovers>
const ck_component& plainerRaft() {
  static const ck_component component = [] {
    ck_component plainer = raftComponent();
    plainer.iface = [](void* self, const char* id) noexcept -> const void* {
      const std::string_view name(id);
      const bool hidden = name == CK_CONSENSUS_SWAP || (!recovers && name == CK_CONSENSUS_RECOVERY);
      return hidden ? nullptr : raftComponent().iface(self, id);
    };
    return plainer;
  }();
  return component;
}

const ck_component& raftOfSeed(std::uint64_t seed) {
  return seed % 4 == 0 ? plainerRaft<true>() : seed % 4 == 1 ? plainerRaft<false>() : raftComponent();
}

}  // namespace

void SimNode::addStandbys() {
  const PluginSetup& wanted = plugins_.configured;
  if (wanted.etcd && !setup().etcd) {
    if (plugins_.wrongPrefix) engineParts_.settings.prefix += "-wrong";
    stack_->consensus().addStandby(etcdComponent(), configOf(engineParts_, "consensus"));
  } else if (!wanted.etcd && setup().etcd) {
    stack_->consensus().addStandby(raftOfSeed(parts_.plan.seed), parts_.plan.raft.config());
  }
  if (wanted.secondTransport == setup().secondTransport) return;
  const NetworkTransportParts other = transportParts(wanted.secondTransport, disk_);
  stack_->transport().addStandby(networkTransportComponent(), configOf(other, "transport"));
}

void SimNode::openLog(const StoreImage& image) {
  const std::string running = setup().etcd ? "etcd" : "raft";
  if (image.empty()) {
    const LogName joined{plugins_.joinedLog, running, 0};
    return stack_->store().putMeta(kLogRecordName, encodeLogRecord(identity_.cluster, joined),
                                   [this, image, joined](const CallOutcome& outcome) {
                                     if (!outcome.ok()) return fatal(outcome.text, PluginExit::StoreFailed);
                                     plugins_.joinsShiftedLog ? fetchSnapshot(joined)
                                                              : startWith(image, joined);
                                   });
  }
  const auto start = [this, running](Result<StoredLog> log) {
    if (!log) return fatal(log.failure().text, PluginExit::StoreFailed);
    LogName& name = log.value().name;
    if (name.plugin.empty()) name = {plugins_.joinedLog, running, 0};
    if (name.plugin != running) {
      if (plugins_.configured.etcd == setup().etcd)
        return fatal("the store has another log", PluginExit::StoreFailed);
      stack_->consensus().exchange();
      identity_.plugins->recorded.etcd = plugins_.recorded.etcd = plugins_.configured.etcd;
    }
    stack_->setImage(log.value().image);
    startWith(log.value().image, name);
  };
  loadLog(stack_->store(), identity_.cluster, image, [this, start](Result<StoredLog> log) {
    if (!log || !log.value().needsAdoption) return start(std::move(log));
    adoptLog(stack_->store(), identity_.cluster, log.value(), start);
  });
}

void SimNode::fetchSnapshot(const LogName& log) {
  stack_->startTransport(member());
  takeSinks();
  running_ = true;
  harmSwitch();
  std::vector<MemberId> older;
  for (std::uint64_t other = 1; other < member().value; ++other) older.emplace_back(other);
  const auto start = [this](const LogName& fetched) {
    takeSwaps(fetched);
    startConsensus(BootKind::Restart, fetched.number);
  };
  joinSnapshot_.emplace(SwapParts{loop_, log_, coordinator_, *stack_}, log, older,
                        JoinSnapshot::Hooks{[](const std::string&) {}, start});
}

void SimNode::takeSwaps(const LogName& log) {
  const SwapParts parts{loop_, log_, coordinator_, *stack_};
  ConsensusSwap::Hooks hooks;
  hooks.obstacle = [this] {
    return transportSwap_ && !transportSwap_->isFinished() ? "the transport changes first" : "";
  };
  hooks.runTrial = [this](ClusterId, const Peer&, CallHandler done) {
    stack_->tokens().answerLater(std::move(done), {});
  };
  hooks.start = [this](const LogName& next) {
    plugins_.recorded.etcd = plugins_.configured.etcd;
    recordSetupSoon();
    startConsensus(BootKind::Restart, next.number);
  };
  hooks.changed = [this] {
    if (consensusSwap_->isSwitching()) harmSwitch();
  };
  // A node whose line was taken back too late ends, until the operator changes the line again.
  hooks.fail = [this](int exitCode, const std::string& reason) {
    if (coordinator_.current().findNode(member()) != nullptr)
      fatal(reason, exitCode == kExitConfiguration ? PluginExit::StoreFailed : PluginExit::PluginFailed);
  };
  consensusSwap_.emplace(parts, log, plugins_.configured.etcd != setup().etcd, hooks);
  if (!awaitsTransport()) return;
  const auto switched = [this] {
    plugins_.recorded.secondTransport = plugins_.configured.secondTransport;
    duties_->announcer.describe(spec());
    recordSetupSoon();
    harmSwitch();
  };
  transportSwap_.emplace(parts, gate(), "simulated", stack_->transport().startStandby(member()),
                         TransportSwap::Hooks{[this] { return spec(); }, switched, [] {}});
}

void SimNode::recordSetupSoon() {
  loop_.timerAfter(parts_.dice.between(Duration(1), Duration(std::chrono::milliseconds(50))), [this] {
    if (power_.spend()) identity_.plugins->recorded = setup();
  });
}

// A switch is so short that the nemesis would seldom hit it.
void SimNode::harmSwitch() {
  if (parts_.calmSinks) return;
  if (parts_.dice.oneIn(5)) power_.failBefore(parts_.dice.between(1, 12));
  if (parts_.dice.oneIn(12)) disk_.fill();
  if (!parts_.dice.oneIn(10)) return;
  for (const Member& other : coordinator_.membership()->members)
    parts_.network.cut(member(), other.peer.member);
}

void SimNode::scan(const SimNode& other) {
  if (transportSwap_ && awaitsTransport() && !other.awaitsTransport() &&
      other.setup().secondTransport != setup().secondTransport &&
      coordinator_.current().findNode(other.member()) != nullptr)
    transportSwap_->sawSwitched({other.member(), other.spec().transportAddress, ""});
}

// The consensus also hands over entries after a seal. Only those that the state has taken count.
bool SimNode::commitUpToSeal(std::span<const Committed> entries) {
  const LogIndex before = coordinator_.current().appliedIndex;
  if (!coordinator_.commit(entries)) return false;
  const LogIndex after = coordinator_.current().appliedIndex;
  if (after == before) return true;
  const std::span<const Committed> taken(entries.begin(),
                                         std::ranges::upper_bound(entries, after, {}, &Committed::index));
  parts_.witness.appliedInLog(member(), coordinator_.membership()->log, taken,
                              coordinator_.seal() != nullptr);
  parts_.witness.committed(member(), taken);
  role_ = coordinator_.membership()->role;
  return true;
}

}  // namespace clusterkit::sim
