#include "cluster/replication/forward_intake.hpp"

#include <algorithm>

namespace clusterkit {

void ForwardIntake::onRole(Role role, Term term) {
  const bool leads = role == Role::Leader;
  if (!ownFrom_)
    ownFrom_ = leads ? term : Term(term.value + 1);
  else if (leads)
    ownFrom_ = std::min(*ownFrom_, term);
  ledTerm_ = leads ? std::optional(term) : std::nullopt;
}

ForwardIntake::Verdict ForwardIntake::judge(const Forwarding& forwarding) {
  auto found = senders_.find(forwarding.from);
  if (found == senders_.end()) {
    if (senders_.size() >= kMaxSenders) return Verdict::Unsure;
    found = senders_.emplace(forwarding.from, Sender{forwarding.boot, 0, {}}).first;
  }
  Sender& sender = found->second;
  if (forwarding.boot < sender.boot) return Verdict::Repeated;
  if (forwarding.boot > sender.boot) sender = Sender{forwarding.boot, 0, {}};
  switch (look(sender, forwarding.number)) {
    case Sight::Again: return Verdict::Repeated;
    case Sight::TooOld: return Verdict::Unsure;
    case Sight::First: break;
  }
  if (!stopped_ && ledTerm_ == forwarding.term) return Verdict::Take;
  return ownFrom_ && forwarding.term >= *ownFrom_ ? Verdict::NotTaken : Verdict::Unsure;
}

ForwardIntake::Sight ForwardIntake::look(Sender& sender, std::uint64_t number) {
  if (number > sender.newest) {
    if (number - sender.newest >= kWindow) sender.seen.reset();
    while (sender.newest < number && sender.seen.any()) sender.seen.reset(++sender.newest % kWindow);
    sender.newest = number;
  } else if (sender.newest - number >= kWindow) {
    return Sight::TooOld;
  } else if (sender.seen.test(number % kWindow)) {
    return Sight::Again;
  }
  sender.seen.set(number % kWindow);
  return Sight::First;
}

}  // namespace clusterkit
