// Sends what only the leader can handle to the leader, and brings the result back. That is a command for the
// log, or a leader request (leader_request_server.hpp). Each gets a ticket, which waits for a leader, is
// handled locally or forwarded, and completes exactly once.
//
// Applied is reported after this node has applied the command or, if its disk is full, has learned the
// outcome from the leader. NotDone means that no log holds the command, and none ever will. Unknown means
// that it may be applied now or later. A request that got a response was done or refused.
//
// A message that may have been accepted is never sent again. Another attempt needs proof that the last one
// was not accepted and never will be. One proof is a refusal by the receiver, which accepts each attempt at
// most once, and only in the term that the attempt names (forward_intake.hpp). For a command, the other is a
// committed entry of a later term. The terms in a log never decrease, so a command of an earlier term that
// this node has not applied by then was lost with its leader (Raft paper, 5.4.1 and 5.4.3). The ticket waits
// for a proof, and completes as Unknown if none comes. A command names the boot of its proposer, so a command
// from an earlier run completes no ticket of this run.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>

#include "cluster/model/command.hpp"
#include "cluster/model/outcome.hpp"
#include "cluster/replication/leader_request_server.hpp"
#include "cluster/replication/outcome_exchange.hpp"
#include "cluster/serving/write_progress.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

inline constexpr const char* kNodeStops = "the node is stopping";

struct WriteResult {
  enum class Fate : std::uint8_t { Applied, NotDone, Unknown };
  Fate fate = Fate::Unknown;
  Outcome outcome;             // With Applied, this is what apply decided.
  Status reason = Status::Ok;  // With NotDone and Unknown, this is the cause.
  std::string text;            // The text is a human-readable explanation.
};
using WriteHandler = UniqueFunction<void(WriteResult)>;

// Route says where a command may be proposed. HereOnly is for decisions that this node made as the leader.
// Once it is no longer the leader, its successor must not carry them out.
enum class Route : std::uint8_t { ToLeader, HereOnly };

// LeaderForwarder holds this node's tickets. Use it only on the node loop. The objects that its constructor
// takes by reference must outlive it.
class LeaderForwarder {
 public:
  // Further calls fail with Unavailable while this many tickets are open.
  static constexpr std::size_t kMaxTickets = 16384;

  // Self identifies this run of the node. `boot` increases with every start of the member's data directory.
  struct Self {
    MemberId member;
    std::uint64_t boot = 0;
  };
  // SettledBy derives the result of a request whose response will never come, because another node is now the
  // leader, or because this node was removed (then `leader` is 0). It returns nullopt if the result is
  // unknown.
  using SettledBy = UniqueFunction<std::optional<std::string>(Role role, MemberId leader)>;

  LeaderForwarder(EventLoop& loop, PluginStack& stack, PeerLink& peers, ClusterClock& clock, Self self);
  LeaderForwarder(const LeaderForwarder&) = delete;
  LeaderForwarder& operator=(const LeaderForwarder&) = delete;

  // Proposes a command, and fills in its origin and timestamp. `handler` runs exactly once, and never inside
  // this call.
  void propose(CommandBody body, CommandRequest request, MonotonicTime deadline, WriteHandler handler,
               Route route = Route::ToLeader);
  // Sends a leader request. `respond` runs exactly once, and never inside this call. It gets NotLeader if no
  // leader was found. `neverDoneBy` is a member that would transfer its leadership instead of carrying out
  // this request, so the request goes to the next leader even without a response from that member.
  void ask(std::string request, MonotonicTime deadline, RequestAnswer respond, SettledBy settledBy = {},
           MemberId neverDoneBy = {});
  // Sets the handler that carries out requests while this node is the leader. It may be null.
  void serve(RequestHandler* handler) { requestServer_.serve(handler); }

  // Returns whether applied() needs the outcome of a command with this origin.
  bool wants(const CommandOrigin& origin) const { return leading_ || origin.member == self_.member; }
  // Reports that a command was applied and its state published. Completes the command's ticket if this run
  // proposed it.
  void applied(const CommandOrigin& origin, const Outcome& outcome);
  // Reports that everything up to a committed entry of `term` was applied and passed to applied().
  void committed(Term term);
  void roleChanged(Role role, Term term, MemberId leader);
  // Reports that a snapshot has replaced the state. Writes in progress complete as Unknown, because the
  // snapshot may or may not contain them.
  void stateReplaced();
  // Reports that the log has ended. Until a leader is known again, tickets wait up to their deadlines.
  void hold();
  // Reports, after hold(), that the whole log was applied. The writes in progress are therefore lost.
  void sealed();
  // Fails every ticket, and from now on every new call. Nothing is sent or accepted afterwards.
  void stop();

  // A refusal for lack of space is a definite response, and counts as completed. A request that may not have
  // reached the leader counts as a failed write, because it travels the same way.
  struct WriteCounts {
    std::size_t waiting = 0;
    std::uint64_t completed = 0, failed = 0;
  };
  WriteCounts writeCounts() const { return {writes_, progress_.completed(), failedWrites_}; }
  // Returns how long the oldest ticket that was sent to the leader has waited, as of the last sweep.
  Duration longestForwardedWait() const { return longestForwardedWait_; }

 private:
  // A ticket is Waiting for a leader, handled Here, or Sent to the leader. A write is Doubtful if it may be
  // in the log of a deposed leader.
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
    MonotonicTime waitsUntil;   // A ticket that is still Waiting then fails as NotDone.
    MonotonicTime doubtsUntil;  // A ticket that is still Doubtful then fails as Unknown.
    Stage stage = Stage::Waiting;
    MemberId asked = {};              // The ticket was last sent to this member.
    std::uint64_t attempt = 0;        // This numbers the last attempt. 0 means local.
    Term term = {};                   // The ticket was last submitted in this term.
    Failure refusal{Status::Ok, {}};  // While Waiting, this is why the last attempt was refused.
    MonotonicTime sentAt = {};
    std::uint64_t sentBytes = 0;  // This is the size of a forwarded command, until it counts as lost.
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
  void watchForwarded(Ticket& ticket, MonotonicTime now);
  void scheduleSweep();
  void askForOutcomes();

  void onRefused(const CommandRefused& refusal);
  void onAnswer(MemberId from, const LeaderAnswer& response);

  // These functions complete a ticket.
  void resolve(Tickets::iterator ticket, Outcome outcome);
  void answer(Tickets::iterator ticket, std::string result);
  void fail(Tickets::iterator ticket, WriteResult::Fate fate, Failure why);
  void failLater(std::variant<Write, Request> what, WriteResult::Fate fate, Failure why);
  void forget(Tickets::iterator ticket);

  EventLoop& loop_;
  const StorePort& store_;
  const TransportPort& transport_;
  ConsensusPort& consensus_;
  PeerLink& peers_;
  const Self self_;
  LeaderRequestServer requestServer_;
  OutcomeExchange outcomes_;
  Gauge& waitingWrites_;
  bool stopped_ = false;
  bool held_ = false;
  bool leading_ = false;
  MemberId leader_;
  Term term_;
  Term committedTerm_;
  // A ticket's id is also the sequence number of its command.
  std::uint64_t lastId_ = 0;
  std::uint64_t lastCommandSent_ = 0, lastRequestSent_ = 0;  // These number the attempts.
  Tickets tickets_;
  std::size_t writes_ = 0;                           // This many of the tickets are writes.
  std::map<std::uint64_t, std::uint64_t> requests_;  // It maps a sent request's attempt to its ticket.
  WriteProgress progress_;
  std::uint64_t failedWrites_ = 0;
  std::uint64_t lastCommandApplied_ = 0;  // This is the highest attempt that has been applied.
  Duration longestForwardedWait_{};
  LoopTimer sweepTimer_;
  MonotonicTime nextQuestion_{};
  Lifetime lifetime_;
};

}  // namespace clusterkit
