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
  const bool beginsLaterLog = context_.local.restored || replica_.ticket() != 0;
  const bool isOtherLogOfCluster =
      owner && *owner != context_.cluster && CK_SAME_CLUSTER(*owner, context_.cluster);
  return beginsLaterLog && isOtherLogOfCluster ? owner : std::nullopt;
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

// Returns a problem if this node must not replace the other log of its cluster that owns the prefix. A data
// directory that is started late must not wipe a cluster that has continued without it, whether or not that
// cluster is running. So only an older log is replaced (../README.md, "Decisions").
std::optional<Problem> Founding::whySuperseded() const {
  const std::optional<std::uint64_t> owner = otherGeneration();
  if (!owner) return std::nullopt;
  const bool ownerIsOlderGeneration = generationIn(*owner) < generationIn(context_.cluster);
  if (ownerIsOlderGeneration) return std::nullopt;
  // A change of the consensus begins a new log in the same generation, which replaces an earlier one too.
  const bool changesConsensus = replica_.ticket() != 0;
  if (changesConsensus) return isEarlierLog(*owner, context_.cluster) ? std::nullopt : reader_.problem();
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
  if (busy_ || !isUnderWay() || reader_.lastCompleted() < awaitedRead_) return;
  // A reservation is read again and again, because the operator may delete it. Any other problem stops here.
  if (problem() && !isReserved()) return;
  // After a crash, this node must begin the same log again, and not a second one that finds the prefix taken.
  const bool isDurable = replica_.durable() >= replica_.end().index;
  if (!isDurable || !context_.due(retryAt_)) return;
  busy_ = true;
  if (isReserved()) return readReservation();
  beginLog(otherGeneration());
}

// Takes the prefix, and deletes every key of the log `replaced`, which whySuperseded() has found to be older
// (../README.md, "Decisions"). It is one transaction, which fails if the owner or the ticket has changed, or
// if another node has begun this log first.
void Founding::beginLog(std::optional<std::uint64_t> replaced) {
  const Keys& keys = context_.keys;
  const Position& end = replica_.end();
  Transaction transaction;
  transaction.conditions = {{keys.owner(), replaced ? std::optional(encodeOwner(*replaced)) : std::nullopt},
                            {keys.head(), std::nullopt}};
  transaction.puts = {{keys.owner(), encodeOwner(context_.cluster)}, {keys.head(), encode(end)}};
  if (end == replica_.snapshot()) {
    // The size 0 makes the first leader upload this snapshot.
    transaction.puts.push_back({keys.manifest(), encode(Manifest{{end, replica_.members()}, 0, 0, 0})});
  } else {
    Batch batch{{}, end, 0, {}, {{end, EntryType::Members, encode(replica_.members())}}};
    batch.body = encodeBody(batch);
    transaction.puts.push_back({keys.batch(end.index), encodeBatch(batch)});
  }
  // A ticket that outlived this transaction would let a node that was sealed earlier delete the new log.
  const std::optional<std::string> ticket =
      replica_.ticket() != 0 ? encodeTicket(context_.cluster, replica_.ticket()) : reservation_;
  transaction.conditions.push_back({keys.ticket(), ticket});
  if (ticket) transaction.deletes.push_back({keys.ticket(), {}});
  if (replaced) transaction.deletes.push_back(Keys(context_.settings.prefix, *replaced).all());
  context_.write(std::move(transaction), [this, replaced](const Response& response) {
    if (response.outcome == Outcome::ConditionFailed) {
      if (replica_.ticket() == 0) return readReservation();
      ++refusals_;
    }
    if (response.outcome == Outcome::Done) {
      context_.host.log(
          CK_LOG_INFO, "etcd_prefix_taken",
          {{"prefix", context_.settings.prefix}, {"replaces", replaced ? hex64(*replaced) : "nothing"}});
      if (replaced) context_.engine.reclaim();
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
