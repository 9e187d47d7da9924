#include "host/ports/consensus_plugin.hpp"

#include <vector>

#include "host/instance/plugin_call.hpp"
#include "host/ports/consensus_upcalls.hpp"

namespace clusterkit {

namespace {

HostServices& withConsensusUpcalls(HostServices& host, ConsensusPort* port) {
  host.offer(CK_CONSENSUS_HOST, &ConsensusUpcalls::table, port);
  host.offer(CK_CONSENSUS_ENGINE_HOST, &ConsensusUpcalls::engineTable, port);
  return host;
}

constexpr const char* kLacksSwapTable = "the plugin lacks " CK_CONSENSUS_SWAP;

}  // namespace

ConsensusPlugin::ConsensusPlugin(const ck_component& component, const ck_config& config, HostParts parts,
                                 ConsensusPort* port, HostServices::FatalHandler onFatal)
    : parts_(parts),
      needs_(component.flags),
      host_(nameOf(component, config), parts, std::move(onFatal)),
      instance_(component, config, withConsensusUpcalls(host_, port), parts.log),
      table_(static_cast<const ck_consensus_1*>(instance_.table(CK_CONSENSUS_KIND, sizeof(ck_consensus_1)))),
      swap_(static_cast<const ck_consensus_swap_1*>(
          instance_.tableIfOffered(CK_CONSENSUS_SWAP, sizeof(ck_consensus_swap_1)))),
      meters_(host_, parts_),
      engine_(EnginePort::of(instance_, parts_)) {}

const ck_consensus_recovery_1* ConsensusPlugin::recovery() const {
  return static_cast<const ck_consensus_recovery_1*>(
      instance_.tableIfOffered(CK_CONSENSUS_RECOVERY, sizeof(ck_consensus_recovery_1)));
}

bool ConsensusPlugin::needsShift() {
  if (!needsShift_)
    needsShift_ = swap_ == nullptr && !soleConfig(LogIndex(1), {MemberId(1), "localhost:1", ""});
  return *needsShift_;
}

// A placeholder can hand a log over only if the members that it adds can be elected without its vote.
TrialKind ConsensusPlugin::trialKind() {
  if (swap_ != nullptr) return TrialKind::None;
  if (!needsShift()) return hasEngine() ? TrialKind::ReplacedLog : TrialKind::None;
  if (!hasEngine()) return TrialKind::ReadOnly;
  return engine_->last()->quorumOutside ? TrialKind::KeptLog : TrialKind::KeptVotingLog;
}

void ConsensusPlugin::probe(ClusterId log, std::uint64_t maxMessage, std::uint32_t flags, CallHandler done) {
  if (swap_ == nullptr)
    return parts_.tokens.answerLater(
        std::move(done), !needsTrial() ? CallOutcome() : failed(Status::Unsupported, kLacksSwapTable));
  const ck_token token = parts_.tokens.issue({&host_.name(), Status::Unavailable}, std::move(done));
  if (token == 0) return;
  const ck_swap_probe request{sizeof(ck_swap_probe), flags, log.value, maxMessage};
  const OnPluginStack onStack(host_.label(), "probe");
  swap_->probe(instance_.self(), &request, token);
}

Result<std::string> ConsensusPlugin::firstConfig(LogIndex index, std::uint64_t ticket,
                                                 std::span<const Member> members) {
  if (swap_ == nullptr) return Failure{Status::Unsupported, kLacksSwapTable};
  std::vector<ck_member> all;
  for (const Member& member : members)
    all.push_back({sizeof(ck_member), static_cast<std::uint32_t>(member.kind), toAbi(member.peer)});
  const ck_log_origin origin{sizeof(ck_log_origin), 0, index.value, ticket, all.data(), all.size()};
  ck_span config{};
  ck_error error = makeError(CK_OK, "");
  const OnPluginStack onStack(host_.label(), "first_config");
  const ck_status status = swap_->first_config(instance_.self(), &origin, &config, &error);
  if (status != CK_OK) return Failure{toStatus(status), textOf(error)};
  return std::string(view(config));
}

Result<std::string> ConsensusPlugin::soleConfig(LogIndex index, const Peer& founder) try {
  const ck_consensus_recovery_1* table = recovery();
  if (table == nullptr) return Failure{Status::Unsupported, "the plugin lacks " CK_CONSENSUS_RECOVERY};
  const ck_peer peer = toAbi(founder);
  ck_span config{};
  ck_error error = makeError(CK_OK, "");
  const OnPluginStack onStack(host_.label(), "sole_config");
  const ck_status status = table->sole_config(instance_.self(), index.value, &peer, &config, &error);
  if (status != CK_OK) return Failure{toStatus(status), textOf(error)};
  return std::string(view(config));
} catch (const PluginError& invalid) {
  return Failure{invalid.status(), invalid.what()};
}

}  // namespace clusterkit
