#include "node/source_recorder.hpp"

#include <exception>
#include <utility>

#include "base/text.hpp"
#include "net/source_address.hpp"
#include "node/source_choice.hpp"

namespace clusterkit {
namespace {

constexpr Duration kSourceInterval = std::chrono::seconds(2), kSourceSlack = std::chrono::seconds(1);
constexpr Duration kRecordTimeout = std::chrono::seconds(5);
constexpr std::size_t kMaxSampledHosts = 16;

std::vector<std::string> recordedFor(const ClusterState& state, MemberId member) {
  const SourceAddresses* record = state.sourceAddresses.find(BigEndianKey(member));
  return record != nullptr ? record->addresses : std::vector<std::string>();
}

// Throws if the kernel refuses a socket or the list of interfaces.
std::vector<std::string> askKernel(SourceFindings findings, const std::vector<std::string>& targets) {
  for (const std::string& target : targets)
    if (auto source = net::sourceAddressToward(target)) findings.sources.push_back(*std::move(source));
  if (!dependsOnInterfaces(findings)) return {};
  return chooseSourceAddresses(findings, listInterfaces());
}

}  // namespace

SourceRecorder::SourceRecorder(EventLoop& loop, Workers& workers, Coordinator& coordinator,
                               MemberMachines& machines, Log& log, NodeRun self)
    : loop_(loop),
      workers_(workers),
      coordinator_(coordinator),
      machines_(machines),
      log_(log),
      self_(self),
      mailbox_(loop),
      nextRound_(loop, [this] { examine(); }) {
  machines.onChange([this] {
    if (isInRound_)
      isOutdated_ = true;
    else
      nextRound_.startAfter({});
  });
}

// An early return needs no timer, because its condition ends only with a change of the members.
void SourceRecorder::examine() {
  const ClusterState& state = coordinator_.current();
  const NodeRecord* node = state.findNode(self_.member);
  // A state without this run is an old one that the node passes while it catches up.
  if (!state.accessProtected || state.level < kSourceAddressLevel || node == nullptr || !self_.of(node->spec))
    return;
  const auto advertised = machines_.addressesOf(node->spec);
  if (!advertised) return;
  const SourceFindings findings{*advertised, recordedFor(state, self_.member)};
  // A machine reaches even its own secondary IPv4 address from the primary one.
  std::vector<std::string> targets = *advertised;
  targets.append_range(machines_.sample(kMaxSampledHosts));
  std::erase_if(targets, [](const std::string& target) { return Address{target}.isLoopback(); });
  if (targets.empty() && findings.recorded.empty()) return;
  isInRound_ = workers_.tryRun([this, findings, targets, loop = mailbox_.sender()] {
    try {
      loop.post([this, chosen = askKernel(findings, targets)] { record(chosen); });
    } catch (const std::exception& error) {
      loop.post([this, problem = std::string(error.what())] { endRound(problem); });
    }
  });
  if (!isInRound_) nextRound_.startAfter(kSourceInterval, kSourceSlack);
}

void SourceRecorder::record(const std::vector<std::string>& addresses) {
  const ClusterState& state = coordinator_.current();
  if (!state.accessProtected || addresses == recordedFor(state, self_.member)) return endRound({});
  coordinator_.propose(SetSourceAddresses{self_.member, self_.boot, addresses}, {},
                       loop_.now() + kRecordTimeout,
                       [this, addresses, loop = mailbox_.sender()](const WriteResult& result) {
                         loop.post([this, addresses, result] {
                           if (result.fate != WriteResult::Fate::Applied)
                             return endRound("the write failed: " + result.text);
                           if (!result.outcome.applied())
                             return endRound("the write was refused: " + result.outcome.message);
                           log_.info("source_addresses_recorded",
                                     {{"addresses", addresses.empty() ? "none" : joined(addresses)}});
                           endRound({});
                         });
                       });
}

void SourceRecorder::endRound(const std::string& problem) {
  isInRound_ = false;
  if (!problem.empty() && problem != loggedProblem_)
    log_.warn("source_addresses_not_recorded",
              {{"reason", problem}, {"effect", "other nodes may trust outdated addresses of this machine"}});
  loggedProblem_ = problem;
  if (std::exchange(isOutdated_, false))
    nextRound_.startAfter({});
  else
    nextRound_.startAfter(kSourceInterval, kSourceSlack);
}

}  // namespace clusterkit
