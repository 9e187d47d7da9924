#include "controller/probes/probe_responder.hpp"

#include <utility>

namespace clusterkit {
namespace {

// Numbers of probes for others have this bit, so that they never meet those of the failure detector.
constexpr std::uint64_t kForOthers = std::uint64_t{1} << 63;

}  // namespace

ProbeResponder::ProbeResponder(EventLoop& loop, PeerLink& peers, ProbePayload& news, Duration timeout,
                               Answered answered)
    : loop_(loop),
      peers_(peers),
      news_(news),
      timeout_(timeout),
      answered_(std::move(answered)),
      nextOwn_(kForOthers) {
  peers_.on<Probe>([this](MemberId from, const Probe& probe) { answer(from, probe); });
  peers_.on<IndirectProbe>([this](MemberId from, const IndirectProbe& question) { inquire(from, question); });
  peers_.on<ProbeAnswer>([this](MemberId from, const ProbeAnswer& answer) { onAnswer(from, answer); });
}

// A lost answer is a failed probe, which the detector allows for: the status of these sends needs no
// attention.
void ProbeResponder::answer(MemberId to, const Probe& probe) {
  news_.heard(probe);
  (void)peers_.send(to, Lane::Control, news_.answerTo(probe), loop_.now() + timeout_);
}

void ProbeResponder::inquire(MemberId asker, const IndirectProbe& question) {
  if (inquiries_.size() >= kMaxInquiries) return;
  reach(question.target, timeout_, [this, asker, question](bool reachable) {
    const IndirectAnswer answer{question.sequence, question.target, reachable};
    (void)peers_.send(asker, Lane::Control, answer, loop_.now() + timeout_);
  });
}

void ProbeResponder::reach(MemberId target, Duration timeout, Reached then) {
  const std::uint64_t own = ++nextOwn_;
  const auto added =
      inquiries_.try_emplace(own, target, std::move(then), loop_, [this, own] { finish(own, false); });
  added.first->second.expiry.startAfter(timeout);
  (void)peers_.send(target, Lane::Control, Probe{own, {}, {}}, loop_.now() + timeout);
}

void ProbeResponder::onAnswer(MemberId from, const ProbeAnswer& answer) {
  const std::uint64_t sequence = answer.sequence;
  if ((sequence & kForOthers) == 0) return answered_(from, answer);
  const auto inquiry = inquiries_.find(sequence);
  if (inquiry != inquiries_.end() && inquiry->second.target == from) finish(sequence, true);
}

void ProbeResponder::finish(std::uint64_t own, bool reachable) {
  const auto found = inquiries_.find(own);
  Reached then = std::move(found->second.then);
  inquiries_.erase(found);
  then(reachable);
}

}  // namespace clusterkit
