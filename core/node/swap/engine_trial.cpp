#include "node/swap/engine_trial.hpp"

#include <exception>
#include <future>

#include "node/swap/trial_plugins.hpp"
#include "runtime/line_log.hpp"
#include "runtime/thread_loop.hpp"
#include "runtime/timer.hpp"
#include "runtime/workers.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kTrialTimeout = 10s, kTrialPollInterval = 20ms, kTrialStopTimeout = 5s;
constexpr std::uint64_t kAnyMessageSize = 1u << 30;

// A cluster begins with generation 1, so each of its logs may replace the trial log. The id keeps only the
// bits that no recovery changes.
ClusterId trialIdOf(ClusterId cluster) {
  constexpr std::uint64_t kLastingBits = 0xffff'ffff'0000'0000;
  return ClusterId((cluster ? cluster.value : ~std::uint64_t{0}) & kLastingBits);
}

// TrialOrder says how an instance starts. Without `toLead`, it joins as no member, and so only reads.
struct TrialOrder {
  BootKind kind = BootKind::Join;
  MemberId member = {};  // 0 stands for a random one.
  bool toLead = false;
};

struct TrialSighting {
  MemberId member;  // This is the only member of the trial log, or 0 if the instance has not seen that log.
  bool led = false, reachedEngine = false;
  EngineProblem problem = EngineProblem::None;
  std::string text;  // It describes `problem`, or a failure of the plugin with the problem Other.
};

// TrialRun is one instance of the plugin, from its start to its stop, on a loop of its own.
class TrialRun final : private ConsensusListener {
 public:
  // Throws PluginError.
  TrialRun(const ChosenPlugin& consensus, std::uint64_t maxMessage, TrialOrder order, std::stop_token stop)
      : order_(order),
        stop_(std::move(stop)),
        config_(consensus.options.config()),
        plugins_(maxMessage != 0 ? maxMessage : kAnyMessageSize),
        stack_(plugins_.around({consensus.component, config_}), {loop_, workers_, log_, metrics_}, *this,
               [this](const std::string& reason, PluginExit) { fail(reason); }) {}

  TrialSighting run(ClusterId log) {
    loop_.post([this, log] { stack_.startStore([this, log](const Result<StoreImage>&) { start(log); }); });
    loop_.run();
    return seen_;
  }

 private:
  void start(ClusterId log) try {
    if (finished_) return;
    MemberId member = order_.member;
    while (!member) member = MemberId(loop_.random64());
    const TransportAddress address = stack_.startTransport(member);
    stack_.startConsensus({order_.kind, log, {member, address.endpoint, ""}, 1, 0});
    deadline_ = loop_.now() + kTrialTimeout + (order_.toLead ? stack_.consensus().failover() : Duration());
    poll();
  } catch (const PluginError& error) {
    fail(error.what());
  }

  void poll() {
    const SharedEngineStatus engine = stack_.consensus().engine();
    const Result<ConsensusStatus> status = stack_.consensus().status();
    seen_.reachedEngine = status && status.value().contactAt;
    seen_.problem = engine->stopsWrites() ? engine->problem : EngineProblem::None;
    seen_.text = engine->text;
    // The data is missing until an instance that bootstraps the log has written it.
    const bool hasProblem =
        engine->stopsWrites() && !(order_.toLead && engine->problem == EngineProblem::Deleted);
    const bool hasResult = order_.toLead ? seen_.led : static_cast<bool>(seen_.member);
    if (hasProblem || hasResult || loop_.now() >= deadline_ || stop_.stop_requested()) return finish();
    poll_.startAfter(kTrialPollInterval);
  }

  void fail(const std::string& reason) {
    if (finished_) return;
    seen_ = {{}, false, false, EngineProblem::Other, reason};
    finish();
  }

  void finish() {
    finished_ = true;
    poll_.cancel();
    stack_.stop(kTrialStopTimeout, [this](const StopReport&) { loop_.stop(); });
  }

  bool commit(std::span<const Committed>) override { return true; }
  void role(Role role, Term, MemberId) override { seen_.led = seen_.led || role == Role::Leader; }
  void members(std::span<const Member> members, LogIndex) override {
    if (!members.empty()) seen_.member = members.front().peer.member;
  }
  // Without a snapshot the log keeps its first entry, from which other nodes learn the member.
  void snapshot(const SnapshotMeta&) override {}
  void restore(const SnapshotMeta&, Restored restored) override { restored({}); }

  const TrialOrder order_;
  const std::stop_token stop_;
  const ck_config config_;
  const TrialPlugins plugins_;
  NoLog log_;
  NoMetrics metrics_;
  ThreadLoop loop_{{.name = "ck-trial"}};
  ThreadWorkers workers_;
  PluginStack stack_;
  LoopTimer poll_{loop_, [this] { poll(); }};
  MonotonicTime deadline_{};
  TrialSighting seen_;
  bool finished_ = false;
};

TrialSighting runTrial(const ChosenPlugin& consensus, ClusterId cluster, std::uint64_t maxMessage,
                       TrialOrder order, const std::stop_token& stop) try {
  return TrialRun(consensus, maxMessage, order, stop).run(trialIdOf(cluster));
} catch (const std::exception& error) {
  return {{}, false, false, EngineProblem::Other, error.what()};
}

// The plugin's own remedies for data that does not fit are meant for a node that runs on it. Some of them,
// such as emptying the data directory, would do harm here.
CallOutcome refusalOf(const TrialSighting& seen, const std::string& plugin) {
  const auto taken = [&](const char* what) {
    return failed(Status::Conflict, "the options of " + plugin + " lead to " + what +
                                        "; allowed: an unused place, such as another prefix");
  };
  switch (seen.problem) {
    case EngineProblem::Foreign: return taken("the data of another cluster");
    case EngineProblem::Superseded: return taken("another log of this cluster");
    case EngineProblem::Rewound:
    case EngineProblem::Duplicate: return failed(Status::Again, "another node is testing its options");
    case EngineProblem::None:
    case EngineProblem::Deleted:
      return failed(Status::Timeout, "a trial of " + plugin + " did not use its engine in time");
    default: return failed(Status::Unavailable, seen.text);
  }
}

bool isUsable(const TrialSighting& seen) {
  return seen.problem == EngineProblem::Deleted ||
         (seen.problem == EngineProblem::None && (seen.member || seen.reachedEngine));
}

}  // namespace

EngineTrial::EngineTrial(const ChosenPlugin& consensus, ClusterId cluster, std::uint64_t maxMessage)
    : consensus_(consensus), cluster_(cluster), maxMessage_(maxMessage) {}

CallOutcome EngineTrial::inspect() const {
  const TrialSighting seen = std::async(std::launch::async, [this] {
                               return runTrial(consensus_, cluster_, maxMessage_, {}, {});
                             }).get();
  const bool mayBeOwn = !cluster_ && seen.problem == EngineProblem::Foreign;
  return isUsable(seen) || mayBeOwn ? CallOutcome() : refusalOf(seen, consensus_.component.id);
}

void EngineTrial::probe(EventLoop& loop, CallHandler done) {
  // The thread gets a copy of the options, because a reload may change them.
  thread_ = std::jthread(
      [this, &loop, consensus = consensus_, done = std::move(done)](const std::stop_token& stop) mutable {
        loop.post([done = std::move(done), outcome = reserve(consensus, stop)]() mutable {
          done(std::move(outcome));
        });
      });
}

CallOutcome EngineTrial::reserve(const ChosenPlugin& consensus, const std::stop_token& stop) {
  const TrialSighting seen = runTrial(consensus, cluster_, maxMessage_, {}, stop);
  if (!isUsable(seen) || stop.stop_requested()) return refusalOf(seen, consensus.component.id);
  if (!seen.member || seen.member != ledAs_) {
    const TrialOrder order{seen.member ? BootKind::Join : BootKind::New, seen.member, true};
    const TrialSighting own = runTrial(consensus, cluster_, maxMessage_, order, stop);
    if (!own.led) return refusalOf(own, consensus.component.id);
    ledAs_ = own.member;
  }
  CallOutcome outcome;
  outcome.value0 = ledAs_.value;
  return outcome;
}

}  // namespace clusterkit
