// The way to the leader and back, for what only it can do: a command for the log, or a request (leader_request_server.hpp). A
// ticket each: it waits for a leader, is carried out here or sent there, and ends once. Everything [loop].
//
// What an end promises (P3): Applied comes after this node applied the command; NotDone means that no log holds it and
// none will; Unknown that it may be applied now or later. A request that was answered was done or refused.
//
// What may have been taken is never sent a second time: only what definitely was not, and will not be, makes room for
// another attempt. That is a refusal by the receiver, which takes each attempt at most once, and only in the term that
// it names (forward_intake.hpp). For a command it is also a committed entry of a later term, because the terms of a log
// never fall: what an earlier one left and this node has not applied by then was lost with its leader (Raft paper
// 5.4.1, 5.4.3). Until one of the two comes the ticket waits, and ends as Unknown when none does. A command names the
// boot of its proposer, so what an earlier run left in the log answers no ticket of this one.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>

#include "cluster/model/command.hpp"
#include "cluster/model/outcome.hpp"
#include "cluster/replication/leader_request_server.hpp"
#include "cluster/replication/outcome_exchange.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

inline constexpr const char* kNodeStops = "the node is stopping";

struct WriteResult {
  enum class Fate : std::uint8_t { Applied, NotDone, Unknown };
  Fate fate = Fate::Unknown;
  Outcome outcome;             // with Applied: what apply decided
  Status reason = Status::Ok;  // with NotDone and Unknown
  std::string text;            // for people
};
using WriteHandler = UniqueFunction<void(WriteResult)>;

// Where a command may be proposed. HereOnly is for what this node decided as the leader: once it leads no
// more, the decision is not for its successor to carry out.
enum class Route : std::uint8_t { ToLeader, HereOnly };

class LeaderForwarder {
 public:
  static constexpr std::size_t kMaxTickets = 16384;

  // Who asks: `boot` rises with every start of the member's data folder.
  struct Self {
    MemberId member;
    std::uint64_t boot = 0;
  };
  // The answer to a request whose own answer will not come, because another node leads now or this node was removed
  // (then there is no leader). None: nobody knows it.
  using SettledBy = UniqueFunction<std::optional<std::string>(Role role, MemberId leader)>;

  LeaderForwarder(EventLoop& loop, PluginStack& stack, PeerLink& peers, ClusterClock& clock, Self self);
  LeaderForwarder(const LeaderForwarder&) = delete;
  LeaderForwarder& operator=(const LeaderForwarder&) = delete;

  // Origin and stamp are filled in here. The handler runs once, never inside this call.
  void propose(CommandBody body, CommandRequest request, MonotonicTime deadline, WriteHandler handler,
               Route route = Route::ToLeader);
  // Likewise. NotLeader: no leader was found. `neverDoneBy` hands its leadership over instead of carrying this request out,
  // so the request goes to the next leader even if no answer has come.
  void ask(std::string request, MonotonicTime deadline, RequestAnswer answer, SettledBy settledBy = {},
           MemberId neverDoneBy = {});
  // Who carries out requests while this node leads.
  void serve(RequestHandler* handler) { requestServer_.serve(handler); }

  // Whether applied() has a use for the outcome of this one's commands.
  bool wants(const CommandOrigin& origin) const { return leading_ || origin.member == self_.member; }
  // A command was applied and its state is published; looks whether it was this run's.
  void applied(const CommandOrigin& origin, const Outcome& outcome);
  // Everything up to a committed entry of this term was applied, and told by applied().
  void committed(Term term);
  void roleChanged(Role role, Term term, MemberId leader);
  // The state was replaced by a snapshot: what was under way may be in it or not.
  void stateReplaced();
  // Every ticket is answered, and from now on every call at once: nothing is sent or taken any more.
  void stop();

  // A refusal for lack of space is a definite response, and counts as completed. A request that may not have reached the
  // leader counts as a failed write, because it travels the same way.
  struct WriteCounts {
    std::size_t waiting = 0;
    std::uint64_t completed = 0, failed = 0;
  };
  WriteCounts writeCounts() const { return {writes_, completedWrites_, failedWrites_}; }

 private:
  enum class Stage : std::uint8_t { Waiting, Here, Sent, Doubtful };
  struct Write {
    Command command;
    Route route = Route::ToLeader;
    WriteHandler handler;
  };
  struct Request {
    std::string bytes;
    RequestAnswer answer;
    SettledBy settledBy;
    MemberId neverDoneBy;
  };
  struct Ticket {
    std::variant<Write, Request> what;
    MonotonicTime deadline;
    MonotonicTime waitsUntil;   // Waiting: no leader by then is NotDone
    MonotonicTime doubtsUntil;  // Doubtful: no news by then is Unknown
    Stage stage = Stage::Waiting;
    MemberId asked = {};              // Sent
    std::uint64_t attempt = 0;        // of the last sending; 0: here
    Term term = {};                   // in which it was last submitted
    Failure refusal{Status::Ok, {}};  // Waiting: why it was not taken the last time
  };
  using Tickets = std::map<std::uint64_t, Ticket>;

  void take(std::variant<Write, Request> what, MonotonicTime deadline);
  void submit(std::uint64_t id);
  void submitWaiting();
  void carryOutHere(std::uint64_t id, Ticket& ticket);
  void send(std::uint64_t id, Ticket& ticket);
  void refused(std::uint64_t id, Status status, std::string text);
  void doubt(Tickets::iterator ticket);
  void lost(Tickets::iterator ticket);
  void settle(Tickets::iterator ticket, Role role);
  Duration leaderWait() const;
  std::optional<Failure> hopeless() const;
  std::string withEngineProblem(std::string text) const;
  Failure givenUp(const Ticket& ticket) const;
  Failure overdue(const Ticket& ticket) const;
  void sweep();
  void scheduleSweep();
  void askForOutcomes();

  void onRefused(const CommandRefused& refusal);
  void onAnswer(MemberId from, const LeaderAnswer& answer);

  // The ends of a ticket.
  void resolve(Tickets::iterator ticket, Outcome outcome);
  void answer(Tickets::iterator ticket, std::string result);
  void fail(Tickets::iterator ticket, WriteResult::Fate fate, Failure why);
  void failLater(std::variant<Write, Request> what, WriteResult::Fate fate, Failure why);
  void forget(Tickets::iterator ticket);

  EventLoop& loop_;
  const StorePort& store_;
  ConsensusPort& consensus_;
  PeerLink& peers_;
  const Self self_;
  LeaderRequestServer requestServer_;
  OutcomeExchange outcomes_;
  Gauge& waitingWrites_;
  bool stopped_ = false;
  bool leading_ = false;
  MemberId leader_;
  Term term_;
  Term committedTerm_;
  std::uint64_t lastId_ = 0;                                 // also a command's sequence
  std::uint64_t lastCommandSent_ = 0, lastRequestSent_ = 0;  // attempts
  Tickets tickets_;
  std::size_t writes_ = 0;                           // of the tickets
  std::map<std::uint64_t, std::uint64_t> requests_;  // those that were sent: attempt -> ticket
  std::uint64_t completedWrites_ = 0, failedWrites_ = 0;
  LoopTimer sweepTimer_;
  MonotonicTime nextQuestion_{};
  Lifetime lifetime_;
};

}  // namespace clusterkit
