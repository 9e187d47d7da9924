#include "isolation/program/trial_run.hpp"

#include <clusterkit/consensus_engine.h>

#include <future>
#include <optional>

#include "host/ports/consensus_plugin.hpp"
#include "isolation/program/trial_plugins.hpp"
#include "runtime/line_log.hpp"
#include "runtime/thread_loop.hpp"
#include "runtime/timer.hpp"
#include "runtime/workers.hpp"

namespace clusterkit::isolation {
namespace {

using namespace std::chrono_literals;

constexpr Duration kTrialTimeout = 10s, kTrialPollInterval = 20ms, kTrialStopTimeout = 5s;
constexpr std::uint64_t kAnyMessageSize = 1u << 30;

// TrialRun is one instance of the plugin, from its start to its stop, on a loop of its own.
class TrialRun final : private ConsensusListener {
 public:
  // Throws PluginError.
  TrialRun(PluginChoice consensus, const Trial& order)
      : order_(order),
        plugins_(order.maxMessage != 0 ? order.maxMessage : kAnyMessageSize),
        stack_(plugins_.around(consensus), {loop_, workers_, log_, metrics_}, *this,
               [this](const std::string& reason, PluginExit) { fail(reason); }) {}

  TrialResult run() {
    loop_.post([this] { stack_.startStore([this](const Result<StoreImage>&) { start(); }); });
    loop_.run();
    return seen_;
  }

 private:
  void start() try {
    if (finished_) return;
    MemberId member(order_.member);
    while (!member) member = MemberId(loop_.random64());
    const TransportAddress address = stack_.startTransport(member);
    stack_.startConsensus({order_.bootstraps ? BootKind::New : BootKind::Join,
                           ClusterId(order_.log),
                           {member, address.endpoint, ""},
                           1,
                           0});
    deadline_ = loop_.now() + kTrialTimeout + (order_.toLead ? stack_.consensus().failover() : Duration());
    poll();
  } catch (const PluginError& error) {
    fail(error.what());
  }

  void poll() {
    const SharedEngineStatus engine = stack_.consensus().engine();
    if (!engine) {  // The plugin has started, and nothing more can be observed.
      seen_ = {.reachedEngine = true};
      return finish();
    }
    const Result<ConsensusStatus> status = stack_.consensus().status();
    seen_.reachedEngine = status && status.value().contactAt;
    seen_.problem = static_cast<std::uint32_t>(engine->stopsWrites() ? engine->problem : EngineProblem::None);
    seen_.text = engine->text;
    if (inUse_) seen_.problem = CK_PROBLEM_SUPERSEDED;
    if (leads_ && !inUse_) changeMembers();
    // The data is missing until an instance that bootstraps the log has written it.
    const bool hasProblem =
        engine->stopsWrites() && !(order_.toLead && engine->problem == EngineProblem::Deleted);
    const bool hasResult = order_.toLead ? seen_.wrote : seen_.member != 0;
    if (inUse_ || hasProblem || hasResult || loop_.now() >= deadline_) return finish();
    poll_.startAfter(kTrialPollInterval);
  }

  // Voting nodes may elect a leader without the engine, so each run proves its access by a new key for the
  // placeholder.
  std::optional<MemberChange> nextChange() const {
    if (order_.nodesVote && !placeholder_)
      return MemberChange{ChangeKind::AddLearner, marked(MemberId(mark_))};
    if (order_.nodesVote && *placeholder_ != marked(placeholder_->member))
      return MemberChange{ChangeKind::UpdatePeer, marked(placeholder_->member)};
    const Peer node{MemberId(order_.node), order_.endpoint, order_.key};
    if (!node.member || listed_ == node) return std::nullopt;
    return MemberChange{listed_ ? ChangeKind::UpdatePeer : ChangeKind::AddLearner, node};
  }
  Peer marked(MemberId member) const {
    return {member, kTrialEndpoint, std::to_string(mark_ + failedChanges_)};
  }

  // A change that fails is repeated until the deadline.
  void changeMembers() {
    if (changing_) return;
    const std::optional<MemberChange> change = nextChange();
    seen_.wrote = !change;
    if (seen_.wrote) return;
    changing_ = true;
    stack_.consensus().changeMembers(*change, [this](const CallOutcome& outcome) {
      changing_ = false;
      if (!outcome.ok()) ++failedChanges_;
    });
  }

  void fail(const std::string& reason) {
    if (finished_) return;
    seen_ = {.problem = CK_PROBLEM_OTHER, .text = reason};
    finish();
  }

  void finish() {
    finished_ = true;
    poll_.cancel();
    stack_.stop(kTrialStopTimeout, [this](const StopReport&) { loop_.stop(); });
  }

  bool commit(std::span<const Committed>) override {
    inUse_ = true;
    return true;
  }
  void role(Role role, Term, MemberId) override { leads_ = role == Role::Leader; }
  void members(std::span<const Member> members, LogIndex) override {
    if (members.empty()) return;
    seen_.voter = 0;
    placeholder_.reset();
    listed_.reset();
    for (const Member& one : members) {
      if (order_.nodesVote && one.kind == MemberKind::Voter)
        seen_.voter = one.peer.member.value;
      else if (one.peer.endpoint == kTrialEndpoint)
        placeholder_ = one.peer;
      if (one.peer.member.value == order_.node) listed_ = one.peer;
    }
    seen_.member = placeholder_ ? placeholder_->member.value : 0;
    if (!order_.nodesVote) seen_.voter = seen_.member;
    // The voter gets its real address only after it has added the placeholder.
    const bool justBootstrapped = members.size() == 1 && members.front().peer.endpoint == kTrialEndpoint;
    inUse_ = inUse_ || (!placeholder_ && !justBootstrapped) || (order_.nodesVote && members.size() > 2);
  }
  // Without a snapshot the log keeps its first entry, from which other nodes learn the member.
  void snapshot(const SnapshotMeta&) override {}
  void restore(const SnapshotMeta&, Restored restored) override { restored({}); }

  const Trial& order_;
  const TrialPlugins plugins_;
  NoLog log_;
  NoMetrics metrics_;
  ThreadLoop loop_{{.name = "ck-trial"}};
  ThreadWorkers workers_;
  PluginStack stack_;
  LoopTimer poll_{loop_, [this] { poll(); }};
  MonotonicTime deadline_{};
  TrialResult seen_;
  const std::uint64_t mark_ = loop_.random64() | 1;
  // members() may show a change that then fails, so the next attempt needs another key.
  std::uint64_t failedChanges_ = 0;
  std::optional<Peer> placeholder_;
  std::optional<Peer> listed_;  // The log has this entry for Trial::node.
  bool inUse_ = false;          // The log's commands or members show that it is not a trial log.
  bool leads_ = false, changing_ = false, finished_ = false;
};

}  // namespace

TrialResult runTrial(PluginChoice consensus, const Trial& order) {
  return std::async(std::launch::async, [&] { return TrialRun(consensus, order).run(); }).get();
}

}  // namespace clusterkit::isolation
