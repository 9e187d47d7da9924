// Carries requests for dead letters to the node that stores them, so that an operator needs only one node.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "base/lifetime.hpp"
#include "cluster/replication/coordinator.hpp"
#include "node/letters/letter_holders.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// LetterRelay uses the transport, so it needs neither a token nor a quorum. The node that has received the
// operator's request checks the permissions. Each request is sent once. Use it on the node loop only.
class LetterRelay final : public LetterHolders {
 public:
  // A Serve function carries out a request on this node.
  using Serve = std::function<void(const LetterRequest&, Answered)>;

  // The references must outlive the relay.
  LetterRelay(EventLoop& loop, Coordinator& coordinator, NodeId self, std::uint64_t boot, Serve serve);
  LetterRelay(const LetterRelay&) = delete;
  LetterRelay& operator=(const LetterRelay&) = delete;

  std::vector<std::string> nodes() const override;
  void ask(const std::string& node, LetterRequest request, Answered answered) override;

 private:
  struct Pending {
    Pending(EventLoop& loop, Task onTimeout) : expiry(loop, std::move(onTimeout)) {}

    Answered answered;
    LoopTimer expiry;
  };

  std::optional<Failure> forward(const NodeId& node, const LetterRequest& request);
  void receive(MemberId from, const LetterRequest& request);
  void finish(std::uint64_t number, Result<LetterAnswer> result);

  EventLoop& loop_;
  Coordinator& coordinator_;
  const NodeId self_;
  const std::uint64_t boot_;
  const Serve serve_;
  std::uint64_t lastNumber_ = 0;
  std::map<std::uint64_t, Pending> pending_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
