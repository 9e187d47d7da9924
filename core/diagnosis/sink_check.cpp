#include "diagnosis/sink_check.hpp"

#include <algorithm>
#include <chrono>
#include <format>

#include "cluster/model/data_hooks.hpp"
#include "diagnosis/application_check.hpp"

namespace clusterkit::diagnosis {
namespace {

constexpr std::uint64_t kManyEventsBehind = 1000;
constexpr std::uint64_t kManyAttempts = 5;  // A short outage of a receiver takes fewer.
constexpr std::uint64_t kManyRestarts = 3;

std::string amount(std::size_t number, const std::string& what) {
  return std::to_string(number) + " " + what + (number == 1 ? "" : "s");
}

// A receiver that is down looks like one that refuses a type of event, so both remedies are named.
std::string retriesOf(const SinkAnswer& sink, const std::string& error) {
  const std::string& type = sink.retriedType;
  const bool isNotice = type == "sink_start" || type.starts_with("quorum_");
  std::string text = std::format(" is at attempt {} of {}{}", sink.attempts,
                                 isNotice ? "a notice" : std::format("event {}", sink.delivered + 1), error);
  if (!type.empty()) text += ", which has the type " + type;
  text += ", and is " + amount(sink.lag, "event") + " behind";
  if (sink.movesData && !isNotice) text += "; moves and drains wait for this data hook";
  text += ": repair the receiver";
  // No filter excludes a gap, and a data hook without partition_change would no longer move the data.
  if (!type.empty() && type != "gap" && !(sink.movesData && type == "partition_change"))
    text += std::format(
        "; if it does not handle {}, set events in [sink.{}] to the types that it handles, and run "
        "clusterkit reload, on each node that has this sink",
        type, sink.name);
  return text + "; to give up only this event, run clusterkit sink skip " + sink.name + " on that node";
}

std::string resendAdvice(const SinkAnswer& sink) {
  return std::format(
      "see clusterkit sink show {0}, repair the receiver, and run clusterkit sink send {0} --all", sink.name);
}

// The next four functions return the rest of a sentence that begins with the sink's name, or nothing.
std::string deliveryProblemOf(const SinkAnswer& sink) {
  const auto run = [&sink](const std::string& verb) {
    return "run clusterkit sink " + verb + " " + sink.name + " on that node";
  };
  const std::string error = sink.lastError.empty() ? "" : " (" + sink.lastError + ")";
  if (sink.crashedAt != 0)
    return " is failed" + error + ": to skip the event, " + run("skip") +
           "; or set isolation = process or fix the plugin, and reload the sink";
  if (sink.state == SinkState::Restarting)
    return " is restarting, " + amount(sink.restarts, "time") + " so far" + error +
           ": see the node's log and docs/develop/hooks.md";
  if (sink.cannotStart) return " cannot start" + error + ": repair the receiver; the node keeps trying";
  if (sink.state == SinkState::Paused) return " is paused: " + run("resume");
  if (sink.state == SinkState::Failed || sink.state == SinkState::Stuck)
    return " is " + sink.state.text() + error + ": fix its settings, and " + run("reload");
  if (sink.attempts >= kManyAttempts && sink.state == SinkState::Running) return retriesOf(sink, error);
  if (sink.lag > kManyEventsBehind && sink.state == SinkState::Running)
    return " is " + std::to_string(sink.lag) + " events behind" + error + ": see docs/develop/hooks.md" +
           (sink.recentGaps == 0 && sink.backlogError.empty() ? ", before it misses events" : "");
  if (sink.recentRestarts >= kManyRestarts)
    return " keeps crashing, " + amount(sink.recentRestarts, "time") +
           " recently: see the node's log, fix the cause, and " + run("reload");
  if (sink.recentDeadLetters > 0)
    return " has had " + amount(sink.recentDeadLetters, "new dead letter") +
           (sink.storedLetters ? std::format(", and stores {}", *sink.storedLetters) : "") + ": " +
           resendAdvice(sink);
  return {};
}

// The finding about new dead letters ends after ten minutes or with a restart, but the letters stay.
std::string oldLettersOf(const SinkAnswer& sink) {
  if (sink.storedLetters.value_or(0) == 0 || sink.recentDeadLetters != 0) return {};
  return " stores " + amount(*sink.storedLetters, "dead letter") + ": " + resendAdvice(sink);
}

std::string lossOf(const SinkAnswer& sink) {
  const std::string cause = sink.backlogError.empty() ? "" : " (" + sink.backlogError + ")";
  // A gap also counts the events that the sink's filter would have skipped.
  if (sink.recentGaps != 0)
    return " has lost up to " + amount(sink.recentGapEvents, "event") + " in " +
           amount(sink.recentGaps, "gap") + cause +
           ": sink_gap in the node's log has the ranges; let the receiver read the current state";
  if (cause.empty()) return {};
  return " cannot keep its backlog" + cause + ": repair the receiver or the disk, or raise node.sink_backlog";
}

std::string absenceOf(const SinkAnswer& sink, const ClusterResponse& cluster) {
  const auto lacksIt = [&](const NodeResponse& node) {
    return node.id == cluster.leader && node.silence.empty() && node.sinksKnown &&
           std::ranges::none_of(node.sinks, [&](const SinkAnswer& own) { return own.name == sink.name; });
  };
  if (sink.state != SinkState::Standby || std::ranges::none_of(cluster.nodes, lacksIt)) return {};
  return " has scope = leader, and nobody runs it: add [sink." + sink.name + "] to the leader " +
         cluster.leader + " and all other nodes, and run clusterkit reload";
}

// A sink that had delivered everything was probably removed on purpose, so it does not fail the check.
void checkMissingSink(const MissingSink& sink, const NodeResponse& node, Subject& subject) {
  const auto left = std::chrono::round<std::chrono::hours>(std::chrono::seconds(sink.secondsLeft));
  const auto hours = static_cast<std::size_t>(left.count());
  const std::string text = std::format(
      "[sink.{0}] is missing from the configuration of {1}, and is {2} behind{3}; the node keeps its events "
      "for {4}: "
      "put the section back and reload or restart the node, or give them up with "
      "clusterkit --address {5} sink retire {0}",
      sink.name, node.id, amount(sink.lag, "event"),
      sink.backlogError.empty() ? "" : " (" + sink.backlogError + ")",
      hours >= 48 ? amount(hours / 24, "more day") : amount(hours, "more hour"), node.address);
  if (sink.hadUndelivered)
    subject.findings.push_back(text);
  else
    subject.addWarning(text);
}

// Returns a whole warning, or nothing. `hook` names the hook and its node.
std::string failuresOf(const std::string& hook, const FailedPartitions& failed) {
  constexpr std::size_t kMaxListedFailures = 5;
  if (failed.count == 0) return {};
  const std::size_t named = std::min(failed.named.size(), kMaxListedFailures);
  std::string text = hook + " has failed for ";
  for (std::size_t i = 0; i < named; ++i) text += (i == 0 ? "" : ", ") + failed.named[i];
  if (failed.count > named) text += " and " + std::to_string(failed.count - named) + " more";
  if (!failed.errors.empty() && !failed.errors.front().empty()) text += " (" + failed.errors.front() + ")";
  return text + ": see the program's log, and fix the cause";
}

// Programs cause only warnings here, and the subject "partitions" fails if data waits for one.
// Returns true if this one is healthy.
bool checkProgram(const ProgramResponse& program, const NodeResponse& node, Subject& subject) {
  const std::string name = "program " + program.name + " of " + node.id;
  if (program.state == ProgramState::Down)
    subject.addWarning(name + " does not report: start it, or see its log");
  if (program.state == ProgramState::Stuck)
    subject.addWarning(name + " has finished no hook for a minute, or keeps crashing: see its log");
  subject.addWarning(failuresOf("the hook in " + name, program.failed));
  return program.state == ProgramState::Running && program.failed.count == 0;
}

}  // namespace

Subject sinksOf(const ClusterResponse& cluster) {
  Subject subject{"sinks", "", {}};
  std::size_t sinks = 0, healthy = 0, restarts = 0, unknown = 0, missing = 0;
  std::vector<std::string> brokenHooks;
  std::set<std::string> programs;
  for (const NodeResponse& node : cluster.nodes) {
    unknown += node.sinksKnown ? 0 : 1;
    const std::size_t copyHooks = node.copyHook ? 1 : 0;  // The subject "service" has its findings.
    sinks += node.sinks.size() + node.programs.size() + copyHooks;
    healthy += node.copyHook && copyHookWorks(node) ? 1 : 0;
    if (!copyHookWorks(node)) brokenHooks.push_back(node.id);
    for (const ProgramResponse& program : node.programs) {
      programs.insert(program.name);
      healthy += checkProgram(program, node, subject) ? 1 : 0;
    }
    missing += node.missingSinks.size();
    for (const MissingSink& sink : node.missingSinks) checkMissingSink(sink, node, subject);
    for (const SinkAnswer& sink : node.sinks) {
      restarts += sink.restarts;
      subject.addWarning(failuresOf(sink.name == kCallbacks ? "the hook in the program that embeds " + node.id
                                                            : "sink " + sink.name + " of " + node.id,
                                    sink.failed));
      const std::size_t before = subject.findings.size();
      for (const std::string& problem : {deliveryProblemOf(sink), lossOf(sink), absenceOf(sink, cluster)})
        if (!problem.empty()) subject.findings.push_back("sink " + sink.name + " of " + node.id + problem);
      if (const std::string letters = oldLettersOf(sink); !letters.empty())
        subject.addWarning("sink " + sink.name + " of " + node.id + letters);
      if (subject.findings.size() != before) continue;
      // The receiver may still be starting, so the first failures do not fail the check.
      if (sink.state == SinkState::Running && !sink.hasDelivered && !sink.lastError.empty())
        subject.addWarning("sink " + sink.name + " of " + node.id + " has only failed so far (" +
                           sink.lastError + ")");
      else if (sink.failing)
        subject.addWarning("sink " + sink.name + " of " + node.id + " has given up its latest event" +
                           (sink.lastError.empty() ? "" : " (" + sink.lastError + ")"));
      else if (sink.failed.count == 0)
        ++healthy;
    }
  }
  subject.summary =
      sinks == 0 ? "none" : std::to_string(healthy) + " of " + std::to_string(sinks) + " healthy";
  if (!brokenHooks.empty()) subject.addWarning("the copy hook is not working on " + firstOf(brokenHooks));
  if (!programs.empty())
    subject.summary += (programs.size() == 1 ? ", including the program " : ", including the programs ") +
                       firstOf({programs.begin(), programs.end()});
  if (missing != 0) subject.summary += ", " + std::to_string(missing) + " missing";
  if (restarts != 0) subject.summary += ", " + amount(restarts, "restart");
  if (unknown != 0) subject.summary += ", not known at " + amount(unknown, "node");
  return subject;
}

}  // namespace clusterkit::diagnosis
