#include "log/takeover.hpp"

#include <clusterkit/consensus_engine.h>

#include <clusterkit/types.hpp>

#include "log/wire/codec.hpp"
#include "log/wire/keys.hpp"
#include "log/wire/stored.hpp"

namespace clusterkit::etcd {

void TakeoverProbe::run(const ck_swap_probe& request, ck_token token) {
  request_ = request;
  token_ = token;
  const Keys keys(settings_.prefix, request.cluster);
  engine_.read({{keys.owner(), {}}, {keys.ticket(), {}}}, [this](const Response& response) {
    if (!succeeded(response)) return;
    const auto valueAt = [&](std::size_t range) {
      const std::vector<Record>& records = response.records.at(range);
      return records.empty() ? std::nullopt : std::optional(records.front().value);
    };
    owner_ = valueAt(0);
    ticket_ = valueAt(1);
    checkOwner();
  });
}

bool TakeoverProbe::isOwnCluster(std::optional<std::uint64_t> cluster) const {
  return cluster && (request_.cluster == 0 || CK_SAME_CLUSTER(*cluster, request_.cluster));
}

// An earlier log of this cluster is replaced, once its last member has gone.
void TakeoverProbe::checkOwner() {
  const std::optional<std::uint64_t> owner = owner_ ? decodeOwner(*owner_) : std::nullopt;
  if (owner_ && !isOwnCluster(owner)) return refuse("belongs to another cluster");
  if (ticket_ && !isOwnCluster(numberInHex(ticket_->substr(0, 16)))) return refuseReserved("another cluster");
  if ((request_.flags & CK_PROBE_REHEARSAL) != 0) return writeAndDelete();
  if (ticket_ && !mayReplaceTicket(*ticket_, request_.cluster))
    return refuseReserved("another copy of this cluster");
  if (!owner) return writeTicket();
  if (!isEarlierLog(*owner, request_.cluster))
    return refuse("holds a log of this cluster that is not older than this node's");
  engine_.read({Keys(settings_.prefix, *owner).holders()}, [this](const Response& response) {
    if (!succeeded(response)) return;
    if (!response.records.at(0).empty()) return refuse("is still in use");
    writeTicket();
  });
}

// The ticket is written even if it is there, which proves this node's permission and the engine's space.
void TakeoverProbe::writeTicket() {
  std::uint64_t ticket = 0;
  host_.random(&ticket, sizeof ticket);
  ticket |= 1;
  if (ticket_ && ticket_->starts_with(hex64(request_.cluster)))
    ticket = numberInHex(ticket_->substr(16)).value_or(ticket);
  const Keys keys(settings_.prefix, request_.cluster);
  Transaction transaction;
  transaction.conditions = {{keys.owner(), owner_}, {keys.ticket(), ticket_}};
  transaction.puts.push_back({keys.ticket(), encodeTicket(request_.cluster, ticket)});
  engine_.write(std::move(transaction), [this, ticket](const Response& response) {
    if (succeeded(response)) host_.complete(token_, CK_OK, ticket);
  });
}

void TakeoverProbe::writeAndDelete() {
  const std::string key = settings_.prefix + "/check";
  Transaction put;
  put.puts.push_back({key, "1"});
  engine_.write(std::move(put), [this, key](const Response& written) {
    if (!succeeded(written)) return;
    Transaction erase;
    erase.deletes.push_back({key, {}});
    engine_.write(std::move(erase), [this](const Response& erased) {
      if (succeeded(erased)) host_.complete(token_, CK_OK);
    });
  });
}

bool TakeoverProbe::succeeded(const Response& response) const {
  if (response.outcome == Outcome::Done) return true;
  host_.fail(token_, CK_UNAVAILABLE,
             response.outcome == Outcome::ConditionFailed ? "another node is reserving the prefix in etcd"
                                                          : response.text);
  return false;
}

void TakeoverProbe::refuse(const std::string& why) const {
  host_.fail(
      token_, CK_CONFLICT,
      "the prefix '" + settings_.prefix.substr(0, 64) + "' in etcd " + why + "; allowed: an unused prefix");
}

void TakeoverProbe::refuseReserved(const std::string& holder) const {
  refuse("is reserved by " + holder + " (if that one has given up its change to etcd, run 'etcdctl del " +
         settings_.prefix + "/ticket')");
}

std::string firstConfig(const ck_log_origin& origin) {
  Checkpoint checkpoint{{origin.index, 0, origin.ticket, 0}, {origin.index, {}, {}}};
  for (std::uint64_t i = 0; i < origin.member_count; ++i)
    checkpoint.members.all.push_back(memberOf(origin.members_in[i].peer));
  return encode(checkpoint);
}

}  // namespace clusterkit::etcd
