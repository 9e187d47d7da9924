// Everything that owns a ZeroMQ socket, and the rules about who is heard. [loop]
#pragma once

#include <poll.h>

#include <map>
#include <memory>
#include <set>
#include <utility>

#include "acceptor.hpp"
#include "peer_connection.hpp"
#include "security/zap.hpp"
#include "sequence_window.hpp"

namespace clusterkit::zmq {

struct PeerSpec {
  std::shared_ptr<Peer> peer;
  std::string endpoint;  // as declared: when it stays the same, a live connection is kept
  Target target;         // no address: the name behind the endpoint is still looked up
  std::string problem;   // why it can never be reached as declared; empty = none
  bool onDemand = false;
};

// Bytes handed to the host and not dropped by it yet. Outlives the instance, as the buffers do. [any]
struct ReceiveBudget {
  std::array<std::atomic<std::uint64_t>, CK_LANE_COUNT> used{};
};

class Exchange {
 public:
  // Makes the sockets and listens. Throws Error. The rules are followed as they change: setPeers() comes after.
  Exchange(Host host, const Settings& settings, const KeyRules& keyRules, std::uint64_t localMember,
           std::shared_ptr<std::atomic<std::uint64_t>> refused);

  const Address& bound() const { return acceptor_.bound(); }

  void setPeers(std::vector<PeerSpec> specs);
  void setAddresses(std::uint64_t member, const std::string& endpoint,
                    const std::vector<std::string>& addresses, const std::string& problem);
  // True when there is something to look at: service() soon.
  bool enqueue(Outgoing::Ptr message);

  // Does what can be done now, at most a batch of incoming messages; true when there is more to do at once.
  // `woken` is what addWaits gave, followed by the waker, after poll(2). It may be empty, if only
  // inboundDescriptor() is known to be readable.
  bool service(const std::vector<pollfd>& woken);
  int inboundDescriptor() const { return acceptor_.descriptor(); }  // addWaits leaves it out.
  void addWaits(std::vector<pollfd>& out);
  std::uint64_t socketsMade() const { return wiring_.monitors + wiring_.dealers + wiring_.routers; }
  std::uint64_t deadline() const;
  std::vector<Upcall> takeUpcalls() { return std::exchange(wiring_.upcalls, {}); }

 private:
  struct Member {
    std::string endpoint, key;  // as dialled
    std::shared_ptr<Peer> peer;
    std::unique_ptr<PeerConnection> link;
    std::array<SequenceWindow, CK_LANE_COUNT> received;
    std::size_t firstWait = 0, endWait = 0;  // its share of what addWaits gave
    bool isActive = false;                   // It is in active_.
  };

  // Returns the member's connection for a call that may give it work.
  PeerConnection& activate(Member& member);
  void declare(const PeerSpec& spec, std::uint64_t now);
  void onFrame(Acceptor::Arrival& arrival, std::uint64_t now);
  void onHello(Acceptor::Arrival& arrival, Member* sender, std::uint64_t now);
  void deliver(Listener::Frame& frame, Member& sender);

  Wiring wiring_;
  std::unique_ptr<ZapHandler> zap_;  // null without keys; there before the first connection comes
  Acceptor acceptor_;
  std::map<std::uint64_t, Member> members_;
  // These are the members whose connections may have work. In a large cluster, most are dormant.
  std::vector<Member*> active_;
  std::shared_ptr<ReceiveBudget> budget_ = std::make_shared<ReceiveBudget>();
};

}  // namespace clusterkit::zmq
