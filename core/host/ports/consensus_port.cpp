#include "host/ports/consensus_port.hpp"

#include <algorithm>
#include <utility>

#include "host/instance/plugin_call.hpp"
#include "host/ports/consensus_meters.hpp"
#include "host/ports/consensus_plugin.hpp"
#include "host/ports/consensus_upcalls.hpp"
#include "host/ports/engine_port.hpp"

namespace clusterkit {

namespace {
constexpr std::size_t maxCommandsPerCall = 1024;
constexpr std::uint64_t usualMembers = 16;
constexpr std::uint64_t maxMembers = 4096;

std::optional<MonotonicTime> timeOrNever(std::uint64_t ns) {
  if (ns == 0) return std::nullopt;
  return MonotonicTime(Duration(static_cast<std::int64_t>(ns)));
}

MemberProgress progressOf(const ck_progress& p, const LogShift& shift) {
  return {MemberId(p.member),
          static_cast<MemberKind>(p.kind),
          LogIndex(shift.indexOrNone(p.match_index)),
          timeOrNever(p.last_contact),
          p.active != 0,
          p.snapshotting != 0};
}

ConsensusStatus statusOf(const ck_consensus_status& raw, const LogShift& shift) {
  ConsensusStatus out;
  out.term = Term(raw.epoch + shift.term);
  out.leader = MemberId(raw.leader);
  out.commitIndex = LogIndex(raw.commit_index + shift.index);
  out.appliedIndex = LogIndex(raw.applied_index + shift.index);
  out.lastIndex = LogIndex(raw.last_index + shift.index);
  out.durableIndex = LogIndex(shift.indexOrNone(raw.durable_index));
  out.firstIndex = LogIndex(shift.indexOrNone(raw.first_index));
  out.snapshotIndex = LogIndex(raw.snapshot_index + shift.index);
  out.configIndex = LogIndex(raw.config_index + shift.index);
  out.lastTerm = raw.last_term + shift.term;
  out.electedAt = timeOrNever(raw.elected_at);
  out.contactAt = timeOrNever(raw.contact_at);
  out.memberCount = raw.member_count;
  out.voterCount = raw.voter_count;
  return out;
}

}  // namespace

ConsensusPort::ConsensusPort(const ck_component& component, const ck_config& config, HostParts parts,
                             StorePort& store, TransportPort& transport, ConsensusListener& listener,
                             HostServices::FatalHandler onFatal, Broken onBroken)
    : parts_(parts),
      store_(store),
      transport_(transport),
      listener_(listener),
      onBroken_(std::move(onBroken)),
      onFatal_(std::move(onFatal)),
      plugin_(create(component, config)) {
  usePlugin();
}

std::unique_ptr<ConsensusPlugin> ConsensusPort::create(const ck_component& component,
                                                       const ck_config& config) {
  return std::make_unique<ConsensusPlugin>(component, config, parts_, this,
                                           [this, id = std::string(component.id)](Failure why) {
                                             if (id != plugin_->id())
                                               why.text = "its successor " + id + ": " + why.text;
                                             if (onFatal_) onFatal_(why);
                                           });
}

void ConsensusPort::addStandby(const ck_component& component, const ck_config& config) {
  standby_ = create(component, config);
}

void ConsensusPort::exchange() {
  if (phase_ == Phase::Stopped)
    host_->close(Duration(0));  // Its late calls must not pass for the successor's.
  std::swap(plugin_, standby_);
  phase_ = Phase::Created;
  lastCommitted_ = {};
  usePlugin();
}

void ConsensusPort::usePlugin() {
  needs_ = plugin_->needs_;
  host_ = &plugin_->host_;
  instance_ = &plugin_->instance_;
  table_ = plugin_->table_;
  self_ = instance_->self();
  meters_ = &plugin_->meters_;
  engine_ = plugin_->engine_.get();
  quorumOutside_ = engine_ && engine_->last()->quorumOutside;
  store_.attach(*this, host_->name());
  transport_.attach(*this, host_->name());
}

ConsensusPort::~ConsensusPort() {
  store_.detach();
  transport_.detach();
  if (phase_ == Phase::Running || phase_ == Phase::Stopping) instance_->abandon();
}

bool ConsensusPort::refusesAsTooLarge(const std::string& command, CallHandler& done) {
  const EngineStatus& engine = *engine_->last();
  if (engine.maxCommand == 0 || command.size() <= engine.maxCommand) return false;
  parts_.tokens.answerLater(
      std::move(done),
      failed(Status::Invalid, "the command has " + std::to_string(command.size()) + " bytes; allowed with " +
                                  engine.name + ": " + std::to_string(engine.maxCommand)));
  return true;
}

void ConsensusPort::propose(std::string command, CallHandler done) {
  if (engine_ && refusesAsTooLarge(command, done)) return;
  if (gathered_.commands.empty()) parts_.loop.atTurnEnd(lifetime_.guard([this] { flushProposals(); }));
  gathered_.commands.push_back(std::move(command));
  gathered_.handlers.push_back(std::move(done));
}

void ConsensusPort::flushProposals() {
  std::swap(gathered_, crossing_);  // both keep their capacity
  const std::span<std::string> commands(crossing_.commands);
  const std::span<CallHandler> handlers(crossing_.handlers);
  for (std::size_t at = 0; at < commands.size(); at += maxCommandsPerCall) {
    const std::size_t count = std::min(maxCommandsPerCall, commands.size() - at);
    handOver(commands.subspan(at, count), handlers.subspan(at, count));
  }
  crossing_.commands.clear();
  crossing_.handlers.clear();
}

void ConsensusPort::handOver(std::span<std::string> commands, std::span<CallHandler> handlers) {
  if (!usable()) {
    for (CallHandler& handler : handlers)
      parts_.tokens.answerLater(std::move(handler),
                                failed(Status::Unavailable, "the consensus does not run"));
    return;
  }
  if (shift_)
    for (CallHandler& handler : handlers) handler = shiftingIndex(std::move(handler));
  const ck_token first = parts_.tokens.issueRange({&host_->name(), Status::Unknown}, handlers);
  if (first == 0) return;
  spans_.clear();
  for (const std::string& command : commands) spans_.push_back(span(command));
  PluginCall call(meters_->propose);
  table_->propose(self_, spans_.data(), spans_.size(), first);
}

CallHandler ConsensusPort::shiftingIndex(CallHandler done) const {
  if (!shift_) return done;
  return [base = shift_.index, done = std::move(done)](CallOutcome outcome) mutable {
    if (outcome.ok()) outcome.value0 += base;
    done(std::move(outcome));
  };
}

ck_token ConsensusPort::issue(CallHandler done, Status ifLost) {
  if (usable()) return parts_.tokens.issue({&host_->name(), ifLost}, std::move(done));
  parts_.tokens.answerLater(std::move(done), failed(Status::Unavailable, "the consensus does not run"));
  return 0;
}

void ConsensusPort::barrier(CallHandler done) {
  const ck_token token = issue(shiftingIndex(std::move(done)), Status::Unavailable);
  if (token == 0) return;
  PluginCall call(meters_->barrier);
  table_->barrier(self_, token);
}

void ConsensusPort::changeMembers(const MemberChange& change, CallHandler done) {
  const ck_token token = issue(shiftingIndex(std::move(done)), Status::Unknown);
  if (token == 0) return;
  ck_member_change abi{};
  abi.size = sizeof abi;
  abi.kind = static_cast<std::uint32_t>(change.kind);
  abi.peer = toAbi(change.peer);
  PluginCall call(meters_->changeMembers);
  table_->change_members(self_, &abi, token);
}

void ConsensusPort::stepDown(MemberId to, CallHandler done) {
  const ck_token token = issue(std::move(done), Status::Unknown);
  if (token == 0) return;
  PluginCall call(meters_->stepDown);
  table_->step_down(self_, to.value, token);
}

void ConsensusPort::applied(LogIndex index) {
  if (!usable()) return;
  PluginCall call(meters_->applied);
  table_->applied(self_, shift_.pluginIndex(index.value));
}

void ConsensusPort::compact(const SnapshotMeta& meta) {
  if (!usable()) return;
  const SnapshotMeta own = shift_.toPlugin(meta);
  const ck_snap_meta abi = own.abi();
  PluginCall call(meters_->compact);
  table_->compact(self_, &abi);
}

Result<ConsensusStatus> ConsensusPort::status() {
  if (!usable()) return Failure{Status::Unavailable, "the consensus does not run"};
  std::vector<ck_progress> progress(usualMembers);
  for (;;) {
    ck_consensus_status raw{};
    raw.size = sizeof raw;
    raw.progress_out = progress.data();
    raw.progress_capacity = progress.size();
    ck_status status = CK_OK;
    {
      PluginCall call(meters_->status);
      status = table_->status(self_, &raw);
    }
    if (status != CK_OK) return Failure{toStatus(status), "the consensus tells no status"};
    if (raw.progress_count > progress.size() && progress.size() < maxMembers) {
      progress.resize(std::min(raw.progress_count, maxMembers));
      continue;
    }
    ConsensusStatus out = statusOf(raw, shift_);
    out.role = roleOf(raw.role);
    out.engine = engine();
    const std::size_t count = std::min<std::size_t>(raw.progress_count, progress.size());
    out.progress.reserve(count);
    for (std::size_t i = 0; i < count; ++i) out.progress.push_back(progressOf(progress[i], shift_));
    return out;
  }
}

Role ConsensusPort::roleOf(std::uint32_t role) const {
  return quorumOutside_ && role == CK_ROLE_LEARNER ? Role::Follower : static_cast<Role>(role);
}

SharedEngineStatus ConsensusPort::engine() {
  if (!engine_) return nullptr;
  return usable() ? engine_->present() : engine_->last();
}

Duration ConsensusPort::failover() const { return engine_ ? engine_->last()->failover : Duration(); }

void ConsensusPort::poison() {
  failed_ = true;
  parts_.tokens.cancelAll(host_->name());
}

void ConsensusPort::durable(std::uint64_t upto, const ck_error* errorOrNull) {
  if (!alive()) return;
  PluginCall call(meters_->onDurable);
  table_->on_durable(self_, upto, errorOrNull);
}

void ConsensusPort::writable() {
  if (!alive()) return;
  PluginCall call(meters_->onWritable);
  table_->on_store_writable(self_);
}

void ConsensusPort::message(MemberId from, Lane lane, Buffer message) {
  if (!alive()) return;
  ck_buf passed = message.release();
  PluginCall call(meters_->onMessage);
  table_->on_message(self_, from.value, static_cast<std::uint32_t>(lane), &passed);
}

void ConsensusPort::peer(MemberId member, bool up) {
  if (!alive()) return;
  PluginCall call(meters_->onPeer);
  table_->on_peer(self_, member.value, up ? 1 : 0);
}

void ConsensusPort::writable(MemberId member, Lane lane) {
  if (!alive()) return;
  PluginCall call(meters_->onWritable);
  table_->on_transport_writable(self_, member.value, static_cast<std::uint32_t>(lane));
}

}  // namespace clusterkit
