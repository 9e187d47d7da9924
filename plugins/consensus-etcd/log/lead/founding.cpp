#include "log/lead/founding.hpp"

#include <utility>

#include "log/wire/codec.hpp"

namespace clusterkit::etcd {
namespace {

// Bits 16 to 31 of a cluster id count its recoveries.
std::uint64_t generationIn(std::uint64_t cluster) { return cluster >> 16 & 0xffff; }

}  // namespace

std::optional<std::uint64_t> Founding::otherGeneration() const {
  const std::optional<std::string>& bytes = reader_.owner();
  const std::optional<std::uint64_t> owner = bytes ? decodeOwner(*bytes) : std::nullopt;
  const bool may = (context_.local.restored || replica_.ticket() != 0) && owner &&
                   *owner != context_.cluster && CK_SAME_CLUSTER(*owner, context_.cluster);
  return may ? owner : std::nullopt;
}

bool Founding::isUnderWay() const {
  if (over_ || !replica_.isAtOrigin() || reader_.standing() == Standing::Unknown) return false;
  return !reader_.owner() || otherGeneration();
}

std::optional<Problem> Founding::problem() const {
  if (!isUnderWay()) return std::nullopt;
  if (auto why = whySuperseded()) return why;
  if (isReserved())
    return Problem{CK_PROBLEM_FOREIGN,
                   "the prefix is reserved by another cluster, or another copy of this one, that is changing "
                   "to etcd: choose another [consensus] prefix; or, if it has given up, run 'etcdctl del " +
                       context_.keys.ticket() + "'"};
  // One refusal means that another node was first.
  if (replica_.ticket() == 0 || refusals_ < 2) return std::nullopt;
  return Problem{CK_PROBLEM_DELETED,
                 "the reservation of the prefix is gone from etcd: check [consensus] endpoints and prefix; "
                 "if its key was deleted, stop all nodes and run 'clusterkit recover'"};
}

// A data directory that is started late must not wipe a cluster that has continued without it, whether or not
// that cluster is running. With a ticket, it replaces an earlier log of its own generation too.
std::optional<Problem> Founding::whySuperseded() const {
  const std::optional<std::uint64_t> owner = otherGeneration();
  if (!owner || generationIn(*owner) < generationIn(context_.cluster)) return std::nullopt;
  if (replica_.ticket() != 0)
    return isEarlierLog(*owner, context_.cluster) ? std::nullopt : reader_.problem();
  return Problem{CK_PROBLEM_SUPERSEDED, "etcd holds another generation of this cluster (" + hex64(*owner) +
                                            "), which is not older than this restored one: stop this node; "
                                            "or, to give that one up, stop its nodes "
                                            "and run 'etcdctl del --prefix " +
                                            context_.settings.prefix + "/'"};
}

bool Founding::isReserved() const {
  return reservation_ && !mayReplaceTicket(*reservation_, context_.cluster);
}

void Founding::advance() {
  over_ = over_ || reader_.isGood();
  if (busy_ || !isUnderWay() || (problem() && !isReserved()) || reader_.lastCompleted() < awaitedRead_)
    return;
  if (replica_.durable() < replica_.end().index || !context_.due(retryAt_)) return;
  busy_ = true;
  if (isReserved()) return readReservation();
  found(otherGeneration());
}

void Founding::found(std::optional<std::uint64_t> owner) {
  const Keys& keys = context_.keys;
  const Position& end = replica_.end();
  Transaction transaction;
  transaction.conditions = {{keys.owner(), owner ? std::optional(encodeOwner(*owner)) : std::nullopt},
                            {keys.head(), std::nullopt}};
  transaction.puts = {{keys.owner(), encodeOwner(context_.cluster)}, {keys.head(), encode(end)}};
  if (end == replica_.snapshot()) {
    transaction.puts.push_back({keys.manifest(), encode(Manifest{{end, replica_.members()}, 0, 0, 0})});
  } else {
    Batch batch{{}, end, 0, {}, {{end, EntryType::Members, encode(replica_.members())}}};
    batch.body = encodeBody(batch);
    transaction.puts.push_back({keys.batch(end.index), encodeBatch(batch)});
  }
  const std::optional<std::string> ticket =
      replica_.ticket() != 0 ? encodeTicket(context_.cluster, replica_.ticket()) : reservation_;
  transaction.conditions.push_back({keys.ticket(), ticket});
  if (ticket) transaction.deletes.push_back({keys.ticket(), {}});
  if (owner) transaction.deletes.push_back(Keys(context_.settings.prefix, *owner).all());
  context_.write(std::move(transaction), [this, owner](const Response& response) {
    if (response.outcome == Outcome::ConditionFailed) {
      if (replica_.ticket() == 0) return readReservation();
      ++refusals_;
    }
    if (response.outcome == Outcome::Done) {
      context_.host.log(
          CK_LOG_INFO, "etcd_prefix_taken",
          {{"prefix", context_.settings.prefix}, {"replaces", owner ? hex64(*owner) : "nothing"}});
      if (owner) context_.engine.reclaim();
    }
    pause();
  });
}

void Founding::readReservation() {
  context_.read({{context_.keys.ticket(), {}}}, [this](const Response& response) {
    if (response.outcome == Outcome::Done) {
      const std::vector<Record>& records = response.records.at(0);
      reservation_ = records.empty() ? std::nullopt : std::optional(records.front().value);
    }
    pause();
  });
}

void Founding::pause() {
  busy_ = false;
  retryAt_ = context_.now() + context_.longPause();
  awaitedRead_ = reader_.askSurvey();
}

}  // namespace clusterkit::etcd
