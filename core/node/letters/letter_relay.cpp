#include "node/letters/letter_relay.hpp"

#include <algorithm>
#include <chrono>
#include <format>

namespace clusterkit {
namespace {

// Nodes that know this feature level respond to a LetterRequest. The cluster's level does not matter.
constexpr FeatureLevel kLetterRelayLevel = 8;
// A listing, a round of ClusterLetters and one more delivery must fit into the 30 s of an HTTP request.
constexpr std::chrono::seconds kListTimeout{3}, kSendTimeout{24};

}  // namespace

LetterRelay::LetterRelay(EventLoop& loop, Coordinator& coordinator, NodeId self, std::uint64_t boot,
                         Serve serve)
    : loop_(loop), coordinator_(coordinator), self_(std::move(self)), boot_(boot), serve_(std::move(serve)) {
  PeerLink& peers = coordinator_.peers();
  peers.on<LetterRequest>([this, alive = lifetime_.watch()](MemberId from, const LetterRequest& request) {
    if (!alive.expired()) receive(from, request);
  });
  peers.on<LetterAnswer>([this, alive = lifetime_.watch()](MemberId, const LetterAnswer& response) {
    if (alive.expired() || response.boot != boot_) return;
    if (response.status == CK_OK) return finish(response.number, response);
    finish(response.number, Failure{static_cast<Status>(response.status), response.text});
  });
}

std::vector<std::string> LetterRelay::nodes() const {
  std::vector<std::string> ids{self_};
  for (const auto& entry : coordinator_.current().nodes)
    if (entry.value->spec.id != self_) ids.push_back(entry.value->spec.id);
  std::ranges::sort(ids);
  return ids;
}

// This node's own requests have the timeout too, because its disk or its sink may hang.
void LetterRelay::ask(const std::string& node, LetterRequest request, Answered answered) {
  const std::uint64_t number = ++lastNumber_;
  request.boot = boot_;
  request.number = number;
  const std::chrono::seconds timeout = request.send ? kSendTimeout : kListTimeout;
  const auto expire = [this, number, timeout] {
    finish(number, Failure{Status::Unknown, std::format("no response within {} s", timeout.count())});
  };
  Pending& pending = pending_.try_emplace(number, loop_, expire).first->second;
  pending.answered = std::move(answered);
  pending.expiry.startAfter(timeout);
  const Answered end =
      lifetime_.guard([this, number](Result<LetterAnswer> result) { finish(number, std::move(result)); });
  if (node == self_)
    loop_.post(lifetime_.guard([this, request, end] { serve_(request, end); }));
  else if (const auto failure = forward(node, request))
    loop_.post([end, why = *failure] { end(why); });
}

std::optional<Failure> LetterRelay::forward(const NodeId& node, const LetterRequest& request) {
  const NodeRecord* holder = coordinator_.current().findNode(node);
  if (holder == nullptr) return Failure{Status::Unavailable, "it is no longer a member"};
  PeerLink& peers = coordinator_.peers();
  if (!isLive(holder->status) && !peers.isUp(holder->spec.member))
    return Failure{Status::Unavailable, "it is not running"};
  if (levelOf(holder->spec.version) < kLetterRelayLevel)
    return Failure{Status::Unavailable, "it runs an older version, which serves its dead letters only at " +
                                            holder->spec.httpAddress};
  if (peers.send(holder->spec.member, Lane::Log, request, loop_.now() + kListTimeout) != Status::Ok)
    return Failure{Status::Unavailable, "the request cannot be sent to it"};
  return std::nullopt;
}

// If the response is lost, the sender reports its timeout.
void LetterRelay::receive(MemberId from, const LetterRequest& request) {
  serve_(request, lifetime_.guard([this, from, request](Result<LetterAnswer> result) {
    LetterAnswer response = result
                                ? std::move(result.value())
                                : LetterAnswer{.status = static_cast<std::uint32_t>(result.failure().status),
                                               .text = result.failure().text};
    response.boot = request.boot;
    response.number = request.number;
    const auto send = [&](const LetterAnswer& message) {
      return coordinator_.peers().send(from, Lane::Log, message, loop_.now() + kListTimeout);
    };
    if (send(response) == Status::Invalid)
      send({request.boot, request.number, CK_UNKNOWN, "its response is too large for the transport"});
  }));
}

void LetterRelay::finish(std::uint64_t number, Result<LetterAnswer> result) {
  if (const auto entry = pending_.extract(number)) entry.mapped().answered(std::move(result));
}

}  // namespace clusterkit
