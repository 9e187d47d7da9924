#include "node/swap/engine_trial.hpp"

#include <clusterkit/consensus_engine.h>

#include <chrono>
#include <exception>

#include "base/text.hpp"
#include "host/loader/plugin_catalog.hpp"
#include "host/loader/plugin_library.hpp"
#include "host/ports/engine_status.hpp"
#include "isolation/sink_process.hpp"

namespace clusterkit {

// Exactly one of the two members is set.
struct TrialProgram {
  std::optional<SinkLaunch> launch;
  std::string whyMissing;
};

namespace {

using namespace std::chrono_literals;
using isolation::TrialResult;

// A step has shorter limits of its own. These end the process of a plugin that hangs.
constexpr Duration kTrialReadTimeout = 25s, kTrialElectionTimeout = 5min;
constexpr Duration kTrialCancelInterval = 100ms;
constexpr std::size_t kTrialOutputKept = 200;

// A cluster begins with generation 1, so each of its logs may replace the trial log. The id keeps only the
// bits that no recovery changes.
ClusterId trialIdOf(ClusterId cluster) {
  constexpr std::uint64_t kLastingBits = 0xffff'ffff'0000'0000;
  return ClusterId((cluster ? cluster.value : ~std::uint64_t{0}) & kLastingBits);
}

EngineProblem problemOf(const TrialResult& seen) {
  return seen.problem <= CK_PROBLEM_DUPLICATE ? static_cast<EngineProblem>(seen.problem)
                                              : EngineProblem::Other;
}

TrialResult failedTrial(std::string why) { return {.problem = CK_PROBLEM_OTHER, .text = std::move(why)}; }

std::vector<isolation::Trial::Option> trialOptionsOf(const CheckedOptions& options) {
  std::vector<isolation::Trial::Option> all;
  for (const ck_option& row : options.rows()) {
    if (!options.has(row.name)) continue;
    const OptionValue& value = options.value(row.name);
    all.push_back({row.name, value.text, value.number, {}});
    for (const std::string& item : value.items) all.back().items.push_back({item});
  }
  return all;
}

TrialResult awaitTrialResult(isolation::SinkProcess& process, Duration limit, const std::stop_token& stop) {
  const auto now = &std::chrono::steady_clock::now;
  for (const MonotonicTime deadline = now() + limit; now() < deadline && !stop.stop_requested();) {
    const std::optional<isolation::Message> message = process.receive(now() + kTrialCancelInterval);
    if (!message) continue;
    if (const auto* seen = std::get_if<TrialResult>(&*message)) return *seen;
    const auto* reply = std::get_if<isolation::Reply>(&*message);
    if (reply == nullptr) isolation::refuseGarbage();
    if (reply->status != CK_OK) return failedTrial(reply->text);
  }
  return {};
}

// The plugin's own remedies for data that does not fit are meant for a node that runs on it. Some of them,
// such as emptying the data directory, would do harm here.
CallOutcome refusalOf(const TrialResult& seen, const std::string& plugin) {
  const auto taken = [&](const char* what) {
    return failed(Status::Conflict, "the options of " + plugin + " lead to " + what +
                                        "; allowed: an unused place, such as another prefix");
  };
  switch (problemOf(seen)) {
    case EngineProblem::Foreign: return taken("the data of another cluster");
    case EngineProblem::Superseded: return taken("another log of this cluster");
    case EngineProblem::Rewound:
    case EngineProblem::Duplicate: return failed(Status::Again, "another node is testing its options");
    case EngineProblem::None:
    case EngineProblem::Deleted:
      return failed(Status::Timeout,
                    "a trial of " + plugin + " did not use its engine, or was not elected, in time");
    default: return failed(Status::Unavailable, seen.text);
  }
}

bool isUsable(const TrialResult& seen) {
  return problemOf(seen) == EngineProblem::Deleted ||
         (problemOf(seen) == EngineProblem::None && (seen.member != 0 || seen.reachedEngine));
}

}  // namespace

std::shared_ptr<const TrialProgram> findTrialProgram(const std::string& plugin, const PluginCatalog& catalog,
                                                     const PluginLibraries& libraries) try {
  return std::make_shared<const TrialProgram>(
      TrialProgram{SinkLaunch{.program = findSinkProgram(catalog, "a change to consensus " + plugin),
                              .environment = sinkEnvironment({}),
                              .plugin = libraries.openUnmapped(*catalog.resolve("consensus", plugin).file),
                              .sink = "trial-" + plugin,
                              .limits = {}},
                   ""});
} catch (const PluginRefused& error) {
  return std::make_shared<const TrialProgram>(
      TrialProgram{std::nullopt, std::string(error.what()) + "; correct that and restart the node"});
}

EngineTrial::EngineTrial(const ChosenPlugins& plugins, ClusterId cluster, std::uint64_t maxMessage,
                         TrialKind kind)
    : consensus_(plugins.consensus),
      program_(plugins.trialProgram),
      cluster_(cluster),
      maxMessage_(maxMessage),
      kind_(kind) {}

CallOutcome EngineTrial::inspect() const {
  const TrialResult seen = run(readingOrder(), {});
  // Only a running node knows the id of a log that is kept.
  const bool mayBeOwn = (!cluster_ && problemOf(seen) == EngineProblem::Foreign) ||
                        (keepsTrialLog(kind_) && problemOf(seen) == EngineProblem::Superseded);
  return isUsable(seen) || mayBeOwn ? CallOutcome() : refusalOf(seen, consensus_.component.id);
}

void EngineTrial::probe(EventLoop& loop, ClusterId nextLog, const Peer& self, CallHandler done) {
  // The order has a copy of the options, because a reload may change them.
  isolation::Trial order = readingOrder();
  if (keepsTrialLog(kind_)) {
    order.nodesVote = kind_ == TrialKind::KeptVotingLog;
    order.log = nextLog.value;
    order.node = self.member.value;
    order.endpoint = self.endpoint;
    order.key = self.publicKey;
  }
  thread_ = std::jthread(
      [this, &loop, order = std::move(order), done = std::move(done)](const std::stop_token& stop) mutable {
        loop.post([done = std::move(done), outcome = reserve(std::move(order), stop)]() mutable {
          done(std::move(outcome));
        });
      });
}

isolation::Trial EngineTrial::readingOrder() const {
  isolation::Trial order;
  order.options = trialOptionsOf(consensus_.options);
  const ck_config config = consensus_.options.config();
  order.instance = config.instance;
  order.dataDir = config.data_dir;
  order.log = trialIdOf(cluster_).value;
  order.maxMessage = maxMessage_;
  return order;
}

TrialResult EngineTrial::run(const isolation::Trial& order, const std::stop_token& stop) const {
  if (!program_->launch) return failedTrial(program_->whyMissing);
  std::string output;
  try {
    isolation::SinkProcess process(*program_->launch, [&output](std::string_view bytes) {
      output += bytes.substr(0, kTrialOutputKept - output.size());
    });
    process.send(isolation::Load{isolation::kProtocol, consensus_.component.kind, consensus_.component.id});
    process.send(order);
    return awaitTrialResult(process, order.toLead ? kTrialElectionTimeout : kTrialReadTimeout, stop);
  } catch (const std::exception& error) {
    const std::string firstLine = oneLine(output.substr(0, output.find('\n')));
    return failedTrial(std::string("a trial of ") + consensus_.component.id + " has failed: " + error.what() +
                       (firstLine.empty() ? "" : "; it printed: " + firstLine));
  }
}

// `voter` is 0 if there is no log yet.
TrialResult EngineTrial::lead(isolation::Trial order, std::uint64_t voter,
                              const std::stop_token& stop) const {
  order.member = voter;
  order.bootstraps = voter == 0;
  order.toLead = true;
  if (!order.nodesVote) return run(order, stop);
  if (order.bootstraps) {
    order.member = order.node;
    if (TrialResult first = run(order, stop); !first.wrote) return first;
    order.bootstraps = false;  // This node will join its log after the seal, so that must work too.
  }
  if (order.member != order.node) order.node = 0;  // The voter adds the other nodes after the seal.
  return run(order, stop);
}

CallOutcome EngineTrial::reserve(isolation::Trial order, const std::stop_token& stop) {
  TrialResult seen = run(order, stop);
  if (!isUsable(seen) || stop.stop_requested()) return refusalOf(seen, consensus_.component.id);
  if (kind_ != TrialKind::ReadOnly && (seen.member == 0 || seen.member != writtenTo_)) {
    seen = lead(std::move(order), seen.voter, stop);
    if (!seen.wrote) return refusalOf(seen, consensus_.component.id);
    writtenTo_ = seen.member;
  }
  CallOutcome outcome;
  outcome.value0 = seen.member;
  outcome.value1 = seen.voter;
  return outcome;
}

}  // namespace clusterkit
