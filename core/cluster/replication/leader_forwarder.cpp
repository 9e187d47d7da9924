#include "cluster/replication/leader_forwarder.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "cluster/replication/request_lane.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Fate = WriteResult::Fate;

// How long a ticket waits for a leader: a little over two elections with the default timeouts.
constexpr Duration kLeaderWait = 1500ms;
constexpr Duration kNextLogWait = 1min;    // This exceeds the deadlines of requests.
constexpr Duration kSweep = 25ms;          // The tickets are checked at this interval.
constexpr Duration kOutcomePause = 100ms;  // Outcomes are requested at this interval.

const Failure kLeadsNoMore{Status::NotLeader, "this node is no longer the leader"};

// Returns whether a definite refusal is worth a retry, because leadership moved or there was no leader.
bool worthAnotherTry(Status status) {
  return status == Status::NotLeader || status == Status::Cancelled || status == Status::Unavailable ||
         status == Status::Again;
}

}  // namespace

LeaderForwarder::LeaderForwarder(EventLoop& loop, PluginStack& stack, PeerLink& peers, ClusterClock& clock,
                                 Self self)
    : loop_(loop),
      store_(stack.store()),
      transport_(stack.transport()),
      consensus_(stack.consensus()),
      peers_(peers),
      self_(self),
      requestServer_(loop, stack, peers, clock),
      outcomes_(peers, self.boot,
                [this](std::uint64_t sequence, Outcome outcome) {
                  const auto ticket = tickets_.find(sequence);
                  if (ticket != tickets_.end()) resolve(ticket, std::move(outcome));
                }),
      waitingWrites_(
          stack.parts().metrics.gauge("clusterkit_writes_waiting", "Pending writes on this node.", {})),
      sweepTimer_(loop, [this] { sweep(); }) {
  peers_.on<CommandRefused>([this](MemberId, const CommandRefused& m) { onRefused(m); });
  peers_.on<LeaderAnswer>([this](MemberId from, const LeaderAnswer& m) { onAnswer(from, m); });
}

void LeaderForwarder::propose(CommandBody body, CommandRequest request, MonotonicTime deadline,
                              WriteHandler handler, Route route) {
  Write write;
  write.command.origin = {self_.member, self_.boot, lastId_ + 1};
  write.command.idempotency = std::move(request.idempotency);
  write.command.by = std::move(request.by);
  write.command.body = std::move(body);
  write.route = route;
  write.handler = std::move(handler);
  take(std::move(write), deadline);
}

void LeaderForwarder::ask(std::string request, MonotonicTime deadline, RequestAnswer respond,
                          SettledBy settledBy, MemberId neverDoneBy) {
  take(Request{std::move(request), std::move(respond), std::move(settledBy), neverDoneBy}, deadline);
}

void LeaderForwarder::take(std::variant<Write, Request> what, MonotonicTime deadline) {
  if (stopped_) return failLater(std::move(what), Fate::NotDone, {Status::Unavailable, kNodeStops});
  if (tickets_.size() >= kMaxTickets)
    return failLater(std::move(what), Fate::NotDone,
                     {Status::Unavailable, "too many writes are in progress"});
  const std::uint64_t id = ++lastId_;
  Ticket ticket{std::move(what), deadline, std::min(deadline, loop_.now() + leaderWait()), {}};
  if (std::holds_alternative<Write>(ticket.what)) waitingWrites_.set(static_cast<double>(++writes_));
  tickets_.emplace(id, std::move(ticket));
  submit(id);
  scheduleSweep();
}

void LeaderForwarder::submit(std::uint64_t id) {
  const auto found = tickets_.find(id);
  if (found == tickets_.end() || found->second.stage != Stage::Waiting) return;
  Ticket& ticket = found->second;
  const auto* write = std::get_if<Write>(&ticket.what);
  if (leading_)
    carryOutHere(id, ticket);
  else if (write != nullptr && write->route == Route::HereOnly)
    fail(found, Fate::NotDone, kLeadsNoMore);
  else if (auto why = hopeless())
    fail(found, Fate::NotDone, *std::move(why));
  else if (leader_ && peers_.isUp(leader_))
    send(id, ticket);
}

Duration LeaderForwarder::leaderWait() const {
  return held_ ? kNextLogWait : kLeaderWait + consensus_.failover();
}

// Returns a failure if the engine's problem means that this node would not learn the outcome, or that no
// leader will come. If the engine is full, a known leader still gets to try the write.
std::optional<Failure> LeaderForwarder::hopeless() const {
  const SharedEngineStatus engine = consensus_.engine();
  if (!engine || !engine->needsOperator()) return std::nullopt;
  if (engine->problem != EngineProblem::Full) return Failure{Status::NotLeader, engine->text};
  if (leader_) return std::nullopt;
  return Failure{Status::NoSpace, engine->text};
}

std::string LeaderForwarder::withEngineProblem(std::string text) const {
  const SharedEngineStatus engine = consensus_.engine();
  if (engine && engine->stopsWrites()) text += ": " + engine->text;
  return text;
}

void LeaderForwarder::submitWaiting() {
  std::vector<std::uint64_t> waiting;
  for (const auto& [id, ticket] : tickets_)
    if (ticket.stage == Stage::Waiting) waiting.push_back(id);
  for (const std::uint64_t id : waiting) submit(id);
}

void LeaderForwarder::carryOutHere(std::uint64_t id, Ticket& ticket) {
  ticket.stage = Stage::Here;
  ticket.attempt = ticket.sentBytes = 0;
  ticket.term = term_;
  if (auto* write = std::get_if<Write>(&ticket.what))
    return requestServer_.propose(write->command, [this, id](CallOutcome outcome) {
      refused(id, outcome.status, std::move(outcome.text));
    });
  // The ticket may end before this returns.
  const std::string request = std::get<Request>(ticket.what).bytes;
  requestServer_.carryOut(request, ticket.deadline, lifetime_.guard([this, id](Result<std::string> result) {
    if (!result) return refused(id, result.failure().status, result.failure().text);
    const auto found = tickets_.find(id);
    if (found != tickets_.end()) answer(found, std::move(result.value()));
  }));
}

void LeaderForwarder::send(std::uint64_t id, Ticket& ticket) {
  ticket.term = term_;
  ticket.asked = leader_;
  ticket.sentAt = loop_.now();
  Status sent = Status::Ok;
  if (const auto* write = std::get_if<Write>(&ticket.what)) {
    ticket.attempt = ++lastCommandSent_;
    const ForwardCommand message{encodeCommand(write->command), {self_.boot, ticket.attempt, term_}};
    ticket.sentBytes = message.command.size();
    sent = peers_.send(leader_, Lane::Log, message, ticket.deadline);
  } else {
    ticket.attempt = ++lastRequestSent_;
    const LeaderRequest message{{self_.boot, ticket.attempt, term_}, std::get<Request>(ticket.what).bytes};
    sent = peers_.send(leader_, laneOfLeaderRequest(message.request.size()), message, ticket.deadline);
    if (sent == Status::Ok) requests_[ticket.attempt] = id;
  }
  if (sent == Status::Ok)
    ticket.stage = Stage::Sent;
  else if (sent == Status::Invalid)
    refused(id, sent, "the command is larger than a message may be");
  else  // The lane is full, or the leader is no longer a peer.
    refused(id, Status::Unavailable, "the leader's lane does not take the command");
}

void LeaderForwarder::refused(std::uint64_t id, Status status, std::string text) {
  const auto found = tickets_.find(id);
  if (found == tickets_.end()) return;
  Ticket& ticket = found->second;
  scheduleSweep();
  const auto* write = std::get_if<Write>(&ticket.what);
  if (possiblyDone(status) && write != nullptr) {
    doubt(found);
  } else if (worthAnotherTry(status) && (write == nullptr || write->route == Route::ToLeader)) {
    ticket.stage = Stage::Waiting;
    ticket.refusal = {status, std::move(text)};
    if (ticket.term != term_) submit(id);  // Otherwise a change or the next sweep submits it.
  } else {
    fail(found, possiblyDone(status) ? Fate::Unknown : Fate::NotDone,
         {status, text.empty() ? std::string(name(status)) : std::move(text)});
  }
}

// A command that may be in a deposed leader's log gets time to be committed by the new leader, or to be
// proved lost by what the new leader commits.
void LeaderForwarder::doubt(Tickets::iterator ticket) {
  ticket->second.stage = Stage::Doubtful;
  ticket->second.doubtsUntil = std::min(ticket->second.deadline, loop_.now() + leaderWait());
  if (ticket->second.term < committedTerm_) lost(ticket);
}

// Handles a command that is in no log, and never will be.
void LeaderForwarder::lost(Tickets::iterator ticket) {
  Ticket& t = ticket->second;
  if (std::get<Write>(t.what).route == Route::HereOnly) return fail(ticket, Fate::NotDone, kLeadsNoMore);
  t.stage = Stage::Waiting;
  t.refusal = {Status::Ok, {}};
  t.waitsUntil = std::min(t.deadline, loop_.now() + leaderWait());
}

// Settles a request after a change of leader. Unlike for a command, no log shows what became of it.
void LeaderForwarder::settle(Tickets::iterator ticket, Role role) {
  Ticket& t = ticket->second;
  if (t.stage != Stage::Sent || t.asked == leader_) return;
  if (held_) return;  // The leader of the old log still responds.
  if (t.asked == std::get<Request>(t.what).neverDoneBy) {
    requests_.erase(t.attempt);
    t.stage = Stage::Waiting;
    t.waitsUntil = std::min(t.deadline, loop_.now() + leaderWait());
    return;
  }
  SettledBy& settledBy = std::get<Request>(ticket->second.what).settledBy;
  if (settledBy && !leader_ && role != Role::Removed) return;  // The next leader is not known yet.
  if (auto result = settledBy ? settledBy(role, leader_) : std::nullopt)
    return answer(ticket, *std::move(result));
  fail(ticket, Fate::Unknown,
       {Status::Unknown, "the leader was lost before it responded; the request may have been applied"});
}

void LeaderForwarder::committed(Term term) {
  if (term <= committedTerm_ || stopped_) return;
  committedTerm_ = term;
  for (auto ticket = tickets_.begin(); ticket != tickets_.end();) {
    const auto present = ticket++;
    const Stage stage = present->second.stage;
    const bool mayBeLost = (stage == Stage::Sent || stage == Stage::Doubtful) &&
                           std::holds_alternative<Write>(present->second.what);
    if (mayBeLost && present->second.term < term) lost(present);
  }
  submitWaiting();
}

void LeaderForwarder::applied(const CommandOrigin& origin, const Outcome& outcome) {
  if (origin.member != self_.member) return outcomes_.remember(origin, outcome);
  if (origin.boot != self_.boot) return;
  const auto ticket = tickets_.find(origin.sequence);
  if (ticket != tickets_.end()) resolve(ticket, outcome);
}

void LeaderForwarder::roleChanged(Role role, Term term, MemberId leader) {
  if (stopped_) return;
  requestServer_.roleChanged(role, term, leader);
  const bool another = leader != leader_ || term != term_;
  const bool known = static_cast<bool>(leader_);
  term_ = term;
  leading_ = role == Role::Leader;
  leader_ = leader;
  held_ = held_ && !leader;
  for (auto ticket = tickets_.begin(); ticket != tickets_.end();) {
    const auto present = ticket++;
    if (std::holds_alternative<Request>(present->second.what))
      settle(present, role);
    else if (present->second.stage == Stage::Sent && known && another)
      doubt(present);  // It may be in the old leader's log, and may or may not survive.
  }
  submitWaiting();
}

void LeaderForwarder::hold() {
  held_ = true;
  for (auto& [id, ticket] : tickets_) ticket.waitsUntil = ticket.deadline;
}

void LeaderForwarder::sealed() {
  committedTerm_ = Term(term_.value + 1);  // The terms of the next log are higher than all of this one.
  for (auto ticket = tickets_.begin(); ticket != tickets_.end();) {
    const auto present = ticket++;
    if (std::holds_alternative<Write>(present->second.what)) lost(present);
  }
}

void LeaderForwarder::stateReplaced() {
  for (auto ticket = tickets_.begin(); ticket != tickets_.end();) {
    const auto present = ticket++;
    if (present->second.stage != Stage::Waiting && std::holds_alternative<Write>(present->second.what))
      fail(present, Fate::Unknown,
           {Status::Unknown, "the state was replaced by a snapshot while the write was in progress"});
  }
}

void LeaderForwarder::stop() {
  stopped_ = true;
  leading_ = false;
  requestServer_.stop();
  while (!tickets_.empty()) {
    const auto first = tickets_.begin();
    if (first->second.stage == Stage::Waiting)
      fail(first, Fate::NotDone, {Status::Unavailable, kNodeStops});
    else
      fail(first, Fate::Unknown, {Status::Unknown, "the node stopped while this was in progress"});
  }
}

void LeaderForwarder::scheduleSweep() {
  if (!sweepTimer_.pending() && !tickets_.empty()) sweepTimer_.startAfter(kSweep);
}

void LeaderForwarder::sweep() {
  const MonotonicTime now = loop_.now();
  longestForwardedWait_ = {};
  for (auto ticket = tickets_.begin(); ticket != tickets_.end();) {
    const auto present = ticket++;
    Ticket& t = present->second;
    if (t.stage == Stage::Sent) watchForwarded(t, now);
    if (t.stage == Stage::Waiting && now >= t.waitsUntil)
      fail(present, Fate::NotDone, givenUp(t));
    else if (t.stage == Stage::Doubtful && now >= t.doubtsUntil)
      fail(present, Fate::Unknown,
           {Status::Unknown, withEngineProblem("leadership changed while the write was in progress")});
    else if (t.stage != Stage::Waiting && now >= t.deadline)
      fail(present, Fate::Unknown, overdue(t));
  }
  if (store_.isFull()) askForOutcomes();
  submitWaiting();
  scheduleSweep();
}

void LeaderForwarder::watchForwarded(Ticket& ticket, MonotonicTime now) {
  if (now < ticket.deadline) longestForwardedWait_ = std::max(longestForwardedWait_, now - ticket.sentAt);
  if (ticket.sentBytes != 0 && (now >= ticket.deadline || ticket.attempt < lastCommandApplied_))
    progress_.onLost(std::exchange(ticket.sentBytes, 0), transport_.maxMessage());
}

// A node with a full disk receives no committed entries, so it asks the leader for the outcomes.
void LeaderForwarder::askForOutcomes() {
  if (leading_ || !leader_ || loop_.now() < nextQuestion_) return;
  std::vector<std::uint64_t> sequences;
  for (const auto& [id, ticket] : tickets_)
    if (ticket.stage != Stage::Waiting && std::holds_alternative<Write>(ticket.what)) sequences.push_back(id);
  if (sequences.empty()) return;
  nextQuestion_ = loop_.now() + kOutcomePause;
  outcomes_.ask(leader_, std::move(sequences), nextQuestion_);
}

// A healthy leader that is overloaded is reported differently from one that cannot be reached. Unavailable
// without a text comes from a consensus that knows no leader.
Failure LeaderForwarder::givenUp(const Ticket& ticket) const {
  const auto& [status, text] = ticket.refusal;
  if (leader_ && status == Status::Again)
    return {status, text.empty() ? "too many writes are in progress" : text};
  if (leader_ && status == Status::Unavailable && !text.empty()) return {status, text};
  return {Status::NotLeader,
          withEngineProblem(leader_ ? "the leader cannot be reached" : "no leader is known")};
}

Failure LeaderForwarder::overdue(const Ticket& ticket) const {
  if (std::holds_alternative<Write>(ticket.what))
    return {Status::Timeout, withEngineProblem("not applied in time; it may be applied later")};
  return {Status::Unknown, ticket.stage == Stage::Here
                               ? "not carried out in time; it may be done later"
                               : "the leader did not respond in time; the request may have been applied"};
}

// A refusal also settles an attempt that has become doubtful, because its only receiver confirms that it was
// not accepted. A refusal for an earlier run of this node is ignored, because that run used the same numbers.
void LeaderForwarder::onRefused(const CommandRefused& refusal) {
  if (refusal.boot != self_.boot) return;
  const auto ticket = tickets_.find(refusal.sequence);
  if (ticket == tickets_.end() || ticket->second.attempt != refusal.attempt) return;
  const Stage stage = ticket->second.stage;
  if (stage == Stage::Sent || stage == Stage::Doubtful)
    refused(refusal.sequence, toStatus(static_cast<ck_status>(refusal.status)), refusal.text);
}

// Only the response to the last attempt of this run counts. One to an earlier attempt says nothing about it.
void LeaderForwarder::onAnswer(MemberId from, const LeaderAnswer& answered) {
  const auto sent = requests_.find(answered.attempt);
  if (answered.boot != self_.boot || sent == requests_.end()) return;
  const auto ticket = tickets_.find(sent->second);
  if (ticket->second.stage != Stage::Sent || ticket->second.asked != from) return;
  const Status status = toStatus(static_cast<ck_status>(answered.status));
  if (status == Status::Ok) return answer(ticket, answered.answer);
  requests_.erase(sent);
  if (status != Status::Unknown) return refused(ticket->first, status, answered.text);
  // A leader that has restarted may give this response at once, until its former term has ended. The caller
  // may ask again immediately, so the pause prevents a busy loop.
  loop_.timerAfter(kSweep, lifetime_.guard([this, id = ticket->first, answered] {
    const auto same = tickets_.find(id);
    if (same != tickets_.end() && same->second.stage == Stage::Sent &&
        same->second.attempt == answered.attempt)
      refused(id, Status::Unknown, answered.text);
  }));
}

void LeaderForwarder::resolve(Tickets::iterator ticket, Outcome outcome) {
  auto* write = std::get_if<Write>(&ticket->second.what);
  if (write == nullptr) return;
  // An overtaken write must count as lost before this one counts as progress.
  lastCommandApplied_ = std::max(lastCommandApplied_, ticket->second.attempt);
  if (ticket != tickets_.begin())
    if (Ticket& before = std::prev(ticket)->second; before.stage == Stage::Sent && before.sentBytes != 0)
      watchForwarded(before, loop_.now());
  progress_.onCompleted(ticket->second.sentBytes);
  loop_.post([h = std::move(write->handler), o = std::move(outcome)]() mutable {
    h({Fate::Applied, std::move(o), Status::Ok, {}});
  });
  forget(ticket);
}

void LeaderForwarder::answer(Tickets::iterator ticket, std::string result) {
  Request& request = std::get<Request>(ticket->second.what);
  loop_.post([a = std::move(request.answer), r = std::move(result)]() mutable { a(std::move(r)); });
  forget(ticket);
}

void LeaderForwarder::fail(Tickets::iterator ticket, Fate fate, Failure why) {
  const bool isWrite = std::holds_alternative<Write>(ticket->second.what);
  if (isWrite && why.status == Status::NoSpace)
    progress_.onCompleted(0);
  else if (isWrite || fate == Fate::Unknown || why.status == Status::NotLeader)
    ++failedWrites_;
  std::variant<Write, Request> what = std::move(ticket->second.what);
  forget(ticket);
  failLater(std::move(what), fate, std::move(why));
}

// Handlers run from the loop, so that they may ask again without growing the stack under a commit.
void LeaderForwarder::failLater(std::variant<Write, Request> what, Fate fate, Failure why) {
  if (auto* write = std::get_if<Write>(&what))
    return loop_.post([h = std::move(write->handler), fate, why = std::move(why)]() mutable {
      h({fate, {}, why.status, std::move(why.text)});
    });
  loop_.post(
      [a = std::move(std::get<Request>(what).answer), why = std::move(why)]() mutable { a(std::move(why)); });
}

void LeaderForwarder::forget(Tickets::iterator ticket) {
  if (std::holds_alternative<Write>(ticket->second.what))
    waitingWrites_.set(static_cast<double>(--writes_));
  else
    requests_.erase(ticket->second.attempt);
  tickets_.erase(ticket);
}

}  // namespace clusterkit
