#include "join/joiner.hpp"

#include <algorithm>
#include <utility>

#include "base/released_messages.hpp"
#include "join/former_cluster.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// A seed that starts at the same moment is there within milliseconds; one that is down for hours is not
// hammered.
constexpr std::chrono::milliseconds kFirstPause = 10ms;
constexpr std::chrono::milliseconds kLongestPause = 2s;

}  // namespace

Joiner::Joiner(Request request, const PeerClient& questions, Log& log, Answers answers)
    : request_(std::move(request)),
      questions_(questions),
      log_(log),
      answers_(std::move(answers)),
      thread_([this] { run(); }) {}

Joiner::~Joiner() { stop(); }

void Joiner::giveUp() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  abort_->abort();
  wake_.notify_all();
}

void Joiner::stop() {
  giveUp();
  if (thread_.joinable()) thread_.join();
}

void Joiner::setSeeds(std::vector<std::string> seeds) {
  const std::lock_guard lock(mutex_);
  request_.seeds = std::move(seeds);
  seeksFormerCluster_ = false;
}

std::vector<std::string> Joiner::seeds() {
  const std::lock_guard lock(mutex_);
  return request_.seeds;
}

bool Joiner::pause(std::chrono::milliseconds length) {
  std::unique_lock lock(mutex_);
  return !wake_.wait_for(lock, length, [this] { return stopping_; });
}

void Joiner::run() {
  if (seeksFormerCluster_ && tryToRejoin()) return;
  for (auto length = kFirstPause; pause(length); length = std::min(length * 3 / 2, kLongestPause))
    if (seeksFormerCluster_ ? tryToRejoin() : tryAll()) return;
}

bool Joiner::tryToRejoin() {
  const FormerCluster former =
      findFormerCluster(questions_, seeds(), request_.formerId, request_.self, abort_);
  if (abort_->aborted()) return true;
  if (former == FormerCluster::None && seeksFormerCluster_) {
    answers_.founds();
    return true;
  }
  if (former == FormerCluster::Found) seeksFormerCluster_ = false;
  waitFor(former == FormerCluster::Found ? "a cluster in cluster.rejoin lists this node, so it joins again"
                                         : "a node in cluster.rejoin does not respond, has another secret, "
                                           "or has not loaded its cluster's members yet");
  return false;
}

void Joiner::waitFor(const std::string& why) {
  if (std::exchange(waitsFor_, why) == why) return;
  log_.info("waits_for_cluster", {{"reason", why}});
  answers_.waits(why);
}

bool Joiner::tryAll() {
  std::vector<SeedResponse> answers;
  refusal_.reset();
  for (const std::string& seed : seeds()) {
    if (seed == request_.self.address) {
      answers.push_back({seed, std::nullopt});
      continue;
    }
    auto look = questions_.fetchStatus(seed, request_.self, abort_);
    if (abort_->aborted()) return true;
    if (const auto* nobody = std::get_if<PeerStatusFailure>(&look)) {
      constexpr const char* hint = "; check that the seed is the node's HTTP address";
      // The error from another protocol's port varies between attempts, so only the first one is logged.
      if (!nobody->mayBeOtherPort)
        report(seed, nobody->reason);
      else if (!reported_[seed].ends_with(hint))
        report(seed, nobody->reason + hint);
      if (nobody->mayBeOtherPort && !refusal_) refusal_ = reported_[seed];
      if (nobody->isUntrusted && nobody->isNode && !refusal_)
        refusal_ = "the join through " + seed + " failed: " + nobody->reason;
    }
    const auto* seen = std::get_if<ScannedPeer>(&look);
    answers.push_back({seed, seen != nullptr ? std::optional(*seen) : std::nullopt});
    if (seen == nullptr || seen->founder) continue;
    if (const auto tooOld = whyNotBeside(*seen))
      refusal_ = tooOld;
    else if (trySeed(seed))
      return true;
  }
  if (abort_->aborted()) return true;
  if (request_.mayFound && answers_.expects) answers_.expects(bootstrapSeedAmong(answers, request_.self));
  auto why = request_.mayFound ? whyNotBootstrap(answers, request_.self)
                               : std::optional<std::string>(
                                     "this node was a member, so it does not bootstrap a cluster: it waits "
                                     "for a seed that is part of one");
  if (!why) {
    answers_.founds();
    return true;
  }
  if (refusal_) why = refusal_;
  waitFor(*why);
  return false;
}

bool Joiner::trySeed(const std::string& seed) {
  auto answer = questions_.askToJoin(seed, request_.body, abort_, request_.tokenFile);
  if (abort_->aborted()) return false;
  if (const auto* refusal = std::get_if<JoinRefusal>(&answer)) {
    // A seed that is still starting speaks of itself as "this node", and is no reason for a warning.
    if (released_messages::kindOf(refusal->reason) == released_messages::Kind::NotInCluster) {
      refusal_ = refusal_.value_or("the seed " + seed + " is not yet part of a cluster");
      return false;
    }
    refusal_ = "the join through " + seed + " failed: " + refusal->reason;
    report(seed, refusal->reason);
    return false;
  }
  auto& accepted = std::get<JoinAcceptance>(answer);
  log_.info("joined", {{"seed", seed}, {"nodes", accepted.nodes}});
  answers_.joined(std::move(accepted));
  return true;
}

void Joiner::report(const std::string& seed, const std::string& reason) {
  if (std::exchange(reported_[seed], reason) == reason) return;
  log_.warn("join_failed", {{"seed", seed}, {"reason", reason}, {"then", "retrying"}});
}

}  // namespace clusterkit
