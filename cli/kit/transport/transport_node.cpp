#include "cli/kit/transport/transport_node.hpp"

#include <array>
#include <chrono>
#include <cstring>
#include <functional>

namespace clusterkit::kit {
namespace {

std::string concatenated(const std::vector<std::string_view>& parts) {
  std::string whole;
  for (const std::string_view part : parts) whole += part;
  return whole;
}

std::string textOf(const Parcel& parcel) {
  return "a message of " + std::to_string(parcel.size) + " bytes from member " + std::to_string(parcel.from) +
         " to member " + std::to_string(parcel.to) + " on lane " + std::to_string(parcel.lane);
}

}  // namespace

Parcel Parcel::of(std::uint64_t from, std::uint64_t to, std::uint32_t lane, std::string_view bytes) {
  return {from, to, lane, bytes.size(), std::hash<std::string_view>()(bytes)};
}

TransportNode::TransportNode(Trial& trial, Ledger& ledger, const Plan& plan)
    : ledger_(ledger),
      member_(plan.member != 0 ? plan.member : static_cast<std::uint64_t>(plan.node)),
      instance_(trial, {.node = plan.node,
                        .directory = plan.directory,
                        .component = plan.component,
                        .settings = plan.settings,
                        .upcallsId = CK_TRANSPORT_HOST,
                        .upcalls = &kUpcalls,
                        .owner = this,
                        .mayRefuse = plan.mayRefuse}) {
  if (instance_.created())
    start(plan.mayRefuse);
  else
    refusal_ = messageOf(instance_.refusal());
}

TransportNode::~TransportNode() {
  if (started_ && !instance_.stopped()) stop();
}

void TransportNode::start(bool mayRefuse) {
  table_ = &instance_.table<ck_transport_1>(CK_TRANSPORT_KIND);
  std::array<char, 128> endpoint{};
  ck_span key{};
  ck_error error = makeError(CK_OK, "");
  const InCall call("start");
  const ck_status status = table_->start(instance_.self(), member_, endpoint.data(), &key, &error);
  if (status != CK_OK) {
    refusal_ = "start returned " + statusName(status) + " (" + messageOf(error) + ")";
    if (!mayRefuse) Instance::cannotStart(refusal_);
    return;
  }
  // Options that work for only one node are not the plugin's fault.
  if (member_ % 2 == 0) Instance::hasStarted();
  started_ = true;
  endpoint_.assign(endpoint.data(), ::strnlen(endpoint.data(), endpoint.size()));
  if (endpoint_.empty()) fail("start told no endpoint");
  key_ = view(key);
}

void TransportNode::stop() {
  const Answer response = instance_.stop([&](ck_token token) { table_->stop(instance_.self(), token); });
  if (response.status != CK_OK) breach("stop returned " + response.text());
}

ck_peer TransportNode::asPeer(std::uint32_t flags) const {
  return {sizeof(ck_peer), flags, member_, endpoint_.c_str(), span(key_)};
}

void TransportNode::setPeers(const std::vector<ck_peer>& peers) {
  const InCall call("set_peers");
  expectStatus(table_->set_peers(instance_.self(), peers.data(), peers.size()), CK_OK, "set_peers");
}

ck_status TransportNode::send(std::uint64_t to, std::uint32_t lane,
                              const std::vector<std::string_view>& parts, std::uint64_t expiresAt) {
  std::string lent = concatenated(parts);
  const Parcel parcel = Parcel::of(member_, to, lane, lent);
  std::vector<ck_span> spans;
  std::size_t at = 0;
  for (const std::string_view part : parts) {
    spans.push_back(span(std::string_view(lent).substr(at, part.size())));
    at += part.size();
  }
  const ck_message message{sizeof message, lane, to, expiresAt, spans.data(), spans.size()};
  std::uint64_t accepted = 0;
  const InCall call("send");
  const ck_status status = table_->send(instance_.self(), &message, 1, &accepted);
  lent.assign(lent.size(), '#');  // This exposes a transport that has kept a pointer.
  if (accepted != (status == CK_OK ? 1u : 0u))
    fail("send of one message returned " + statusName(status) + " and accepted " + std::to_string(accepted));
  if (status != CK_OK) return status;
  Ledger::Record& record = ledger_.records[parcel];
  if (record.sent++ == 0) record.number = ledger_.records.size();
  return CK_OK;
}

void TransportNode::deliver(const TransportNode& to, std::uint32_t lane,
                            const std::vector<std::string_view>& parts) {
  const Parcel parcel = Parcel::of(member_, to.member(), lane, concatenated(parts));
  const auto attempt = [&] {
    if (const ck_status status = send(to.member(), lane, parts); status != CK_AGAIN)
      expectStatus(status, CK_OK, "send");
  };
  const auto pause = std::chrono::milliseconds(250 + parcel.size / 10'000);
  instance_.loop().retry(
      attempt, pause, [&] { return to.got(parcel); }, textOf(parcel));
}

void TransportNode::reach(const TransportNode& to) {
  const std::string hello = "hello " + std::to_string(ledger_.records.size());
  for (std::uint32_t lane = 0; lane < CK_LANE_COUNT; ++lane) deliver(to, lane, {hello});
}

bool TransportNode::got(const Parcel& parcel) const {
  for (auto arrival = arrivals_.rbegin(); arrival != arrivals_.rend(); ++arrival)
    if (*arrival == parcel) return true;
  return false;
}

bool TransportNode::got(std::uint64_t from, std::uint32_t lane, std::string_view bytes) const {
  return got(Parcel::of(from, member_, lane, bytes));
}

void TransportNode::arrive(const Parcel& parcel) {
  const auto found = ledger_.records.find(parcel);
  if (found == ledger_.records.end())
    return breach("recv gave " + textOf(parcel) + ", which was not sent so");
  if (++found->second.arrived > found->second.sent && !ledger_.reconnects)
    breach("recv gave " + textOf(parcel) + " twice, without a reconnect");
  arrivals_.push_back(parcel);
}

void TransportNode::recvUpcall(void* cx, std::uint64_t from, std::uint32_t lane, ck_buf* message) noexcept {
  const Buffer taken = Buffer::take(message);
  if (auto* node = Instance::ownerOf<TransportNode>(cx, "recv", Thread::Any))
    node->instance_.post(
        [node, parcel = Parcel::of(from, node->member_, lane, taken.bytes())] { node->arrive(parcel); });
}

void TransportNode::peerUpcall(void* cx, std::uint64_t member, std::int32_t up, const ck_error*) noexcept {
  if (auto* node = Instance::ownerOf<TransportNode>(cx, "peer", Thread::Any))
    node->instance_.post([node, member, up] {
      if (up == 0 && node->seesUp(member)) node->ledger_.reconnects = true;
      node->up_[member] = up != 0;
    });
}

void TransportNode::writableUpcall(void* cx, std::uint64_t member, std::uint32_t lane) noexcept {
  if (auto* node = Instance::ownerOf<TransportNode>(cx, "writable", Thread::Any))
    node->instance_.post([node, member, lane] { ++node->writables_[{member, lane}]; });
}

Pair::Pair(Trial& trial, const ck_component* component, int firstNode, std::uint32_t flags)
    : a(trial, ledger, {.node = firstNode, .component = component}),
      b(trial, ledger, {.node = firstNode + 1, .component = component}) {
  a.setPeers({b.asPeer(flags)});
  b.setPeers({a.asPeer(flags)});
  a.reach(b);
  b.reach(a);
}

}  // namespace clusterkit::kit
