// The wires between simulated nodes: each direction of each pair is a link with its own delays and faults. It
// promises less than a transport has to: until it is healed, messages may be lost, repeated and overtaken.
#pragma once

#include <clusterkit/transport.h>
#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulation/world/dice.hpp"
#include "simulation/world/member_set.hpp"
#include "simulation/world/trace.hpp"

namespace clusterkit::sim {

class NetworkTransport;

struct LinkFaults {
  std::uint32_t lossPercent = 0, duplicatePercent = 0;
  Duration delayMin{100'000}, delayMax{1'000'000};
  // Some messages take far longer than all others, and come even over a link that is cut meanwhile.
  std::uint32_t stragglerPercent = 0;
  Duration stragglerMax{};
  bool keepsOrder = false;  // If this is set, the messages sent from now on keep their order in each lane.
};

// What is under way on a wire. Letters are written again and again: a message costs no allocation.
class Letter {
 public:
  struct Recycle {
    void operator()(Letter* letter) const;
  };
  using Ptr = std::unique_ptr<Letter, Recycle>;
  static Ptr blank();

  std::string bytes;
};

class Network {
 public:
  Network(Scheduler& scheduler, Dice& dice, Trace& trace)
      : scheduler_(scheduler), dice_(dice), trace_(trace) {}

  // A run of a member begins and ends.
  void attach(MemberId member, NetworkTransport& transport);
  void detach(MemberId member);
  // Peers may have become reachable.
  void connectSoon(MemberId member);

  void send(MemberId from, MemberId to, std::uint32_t lane, Letter::Ptr letter);

  LinkFaults faults;
  // If set, this decides instead of `faults` and the cuts when a message arrives. An empty result loses the message.
  std::function<std::optional<MonotonicTime>(MemberId from, MemberId to, std::uint32_t lane,
                                             std::size_t bytes)>
      route;
  // How long a peer takes to see that a connection is dead.
  Duration noticeMin = std::chrono::milliseconds(1), noticeMax = std::chrono::milliseconds(300);
  void cut(MemberId from, MemberId to) { cuts_.insert(from, to); }
  void mend(MemberId from, MemberId to) { cuts_.erase(from, to); }
  void mendAll() { cuts_.clear(); }
  bool isCut(MemberId from, MemberId to) const { return cuts_.contains(from, to); }
  // All connections of a member end, and begin anew.
  void reset(MemberId member);
  // Both transports report the other member as down, until connectSoon() is called for one of them.
  void close(MemberId one, MemberId other);
  // `member` has dropped these peers.
  void drop(MemberId member, const MemberSet& peers);

 private:
  using Link = std::pair<MemberId, MemberId>;

  void sendByRoute(MemberId from, MemberId to, std::uint32_t lane, Letter::Ptr letter);
  void post(MemberId from, MemberId to, std::uint32_t lane, Duration delayMax, Letter::Ptr letter);
  void deliver(MemberId from, MemberId to, std::uint32_t lane, Letter::Ptr letter);
  void connect(MemberId member);
  std::vector<MemberId> disconnect(MemberId member);
  void noticeLater(MemberId member, MemberId gone);
  NetworkTransport* at(MemberId member);

  Scheduler& scheduler_;
  Dice& dice_;
  Trace& trace_;
  std::map<MemberId, NetworkTransport*> attached_;
  std::array<NetworkTransport*, MemberSet::kIds> stations_{};  // the same, for messages
  LinkSet cuts_;
  std::set<Link> connected_;                                              // lower member first
  std::map<std::pair<Link, std::uint32_t>, MonotonicTime> lastArrivals_;  // by link and lane
};

}  // namespace clusterkit::sim
