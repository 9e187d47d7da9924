// The machines of a run with data hooks, and the requests between their processes.
#pragma once

#include <map>

#include "simulation/cluster.hpp"
#include "simulation/moves/move_plan.hpp"
#include "simulation/moves/write_set.hpp"

namespace clusterkit::sim {

class StoreProgram;

// A Machine has one node, and at most one run of the application. It outlives both.
struct Machine {
  MemberId member;
  std::vector<WriteSet> store;  // The index is the partition's number.
  StoreProgram* program = nullptr;
  // The remaining fields are faults.
  bool isMute = false, isCutOff = false, failsCopies = false;
  Duration nextCopyDelay{};
};

// MoveWorld is what all parts of a run share. It outlives them.
struct MoveWorld {
  const MovePlan& plan;
  Cluster& cluster;
  Dice dice;
  std::map<MemberId, Machine> machines = {};

  MonotonicTime now() const { return cluster.scheduler().now(); }
  Duration upTo(Duration limit) { return dice.between(Duration(), limit); }
  // Prints a line if every step is shown.
  void say(MemberId member, std::string_view event, const std::string& detail = {}) {
    const LogField field{"what", detail};
    if (cluster.trace().echoes()) cluster.trace().say(member.value, LogLevel::Info, event, {&field, 1});
  }
};

// A Process is one run of a program. It has a loop of its own, so it can be paused, and its destruction is
// its crash. Destroy it only outside of its own tasks.
class Process {
 public:
  // A Done is called once on this process's loop, and gets nullopt after a refusal or a timeout.
  template <class Response>
  using Done = std::function<void(std::optional<Response>)>;
  template <class Server, class Response>
  using Handler = std::function<void(Server&, Respond<Response>)>;

  Process(MoveWorld& sharedWorld, Machine& own)
      : world(sharedWorld), machine(own), loop(sharedWorld.cluster.scheduler()) {}

  // These two run `handler` in a task of the other process, unless the request is lost.
  template <class Response>
  void askNode(MemberId node, Duration timeout, Handler<ProgramHost, Response> handler, Done<Response> done) {
    const auto reply = expect({node, Peer::Node}, timeout, std::move(done));
    sendToNode(
        node, [handler, reply](ProgramHost& host) { handler(host, reply); },
        [reply] { reply(std::nullopt); });
  }
  template <class Response>
  void askProgram(MemberId other, Duration timeout, Handler<StoreProgram, Response> handler,
                  Done<Response> done) {
    const auto reply = expect({other, Peer::Program}, timeout, std::move(done));
    sendToProgram(
        other, [handler, reply](StoreProgram& program) { handler(program, reply); },
        [reply] { reply(std::nullopt); });
  }

  MoveWorld& world;
  Machine& machine;
  SimulatedLoop loop;

 private:
  enum class Peer : std::uint8_t { Node, Program };
  struct Link {
    MemberId to;
    Peer peer;
  };

  // Returns the function that sends the response, which may outlive this process.
  template <class Response>
  Done<Response> expect(Link link, Duration timeout, Done<Response> done) {
    const auto pending = std::make_shared<Done<Response>>(std::move(done));
    const TimerId timer = loop.timerAfter(timeout, [pending] { std::exchange(*pending, {})(std::nullopt); });
    return lifetime_.guard([this, link, pending, timer](std::optional<Response> response) {
      if (!isOpen(link)) return;
      loop.timerAfter(delayOf(link), [this, pending, timer, received = std::move(response)] {
        if (!*pending) return;
        loop.cancel(timer);
        std::exchange(*pending, {})(received);
      });
    });
  }
  void sendToNode(MemberId node, std::function<void(ProgramHost&)> request, std::function<void()> refuse);
  void sendToProgram(MemberId other, std::function<void(StoreProgram&)> request,
                     const std::function<void()>& refuse);
  bool isOpen(Link link) const;
  Duration delayOf(Link link);

  Lifetime lifetime_;
};

}  // namespace clusterkit::sim
