// Decides what the leader deletes from the engine. A full engine accepts only deletes, so the leader then
// deletes more, and retries a small put until one succeeds.
#include <algorithm>
#include <utility>

#include "log/lead/archive.hpp"
#include "log/wire/codec.hpp"

namespace clusterkit::etcd {

void Archive::trimLog(Transaction& transaction, std::uint64_t index) const {
  transaction.deletes.push_back(context_.keys.batchesUpTo(index));
  transaction.deletes.push_back(context_.keys.partsUpTo(index));
}

// Adds deletions to the transaction that publishes `upload` (../README.md, "Trimming"). The previous snapshot
// and the log after it stay, for nodes that are slightly behind or are still downloading. All other chunks
// before the new snapshot go, including those of aborted uploads. Chunk keys sort by their snapshot's index.
void Archive::deleteOlderThanPrevious(Transaction& transaction, const Upload& upload) const {
  const Keys& keys = context_.keys;
  const KeyRange newest = keys.chunks(upload.manifest);
  std::string deleteFrom = keys.chunksUpTo(upload.manifest.checkpoint.at.index).key;
  if (upload.replaced) {
    const KeyRange previous = keys.chunks(*upload.replaced);
    if (previous.key < newest.key) {
      transaction.deletes.push_back({deleteFrom, previous.key});
      deleteFrom = previous.end;
    }
    trimLog(transaction, upload.replaced->checkpoint.at.index);
  }
  if (deleteFrom < newest.key) transaction.deletes.push_back({deleteFrom, newest.key});
}

void Archive::watchSpace(const Leader& leaderValue) {
  if (probing_ || !context_.due(probeAt_)) return;
  probeAt_ = context_.now() + context_.beat();
  context_.again();
  const bool isFull = context_.health.whyFull(context_.now()).has_value();
  if (!isFull) freed_ = false;
  if (!isFull && !context_.engine.state().full && !context_.health.whyDenied(context_.now())) return;
  if (isFull && !freed_ && !upload_) freeSpace(leaderValue);
  // No follower watches this key. A refused probe also keeps the problem from expiring in Health.
  Transaction probe = context_.fenced(leaderValue);
  probe.puts.push_back({context_.keys.probe(), encode(leaderValue), leaderValue.lease});
  probing_ = true;
  context_.write(std::move(probe), [this](const Response&) { probing_ = false; });
}

// The engine is full, so this keeps only what a node needs to catch up: the published snapshot and the log
// after it (../README.md, "Trimming"). The condition on the manifest ensures that it is still the published
// one.
void Archive::freeSpace(const Leader& leaderValue) {
  const Keys& keys = context_.keys;
  const View& view = reader_.view();
  const std::uint64_t applied = replica_.applied().index;
  // The request may take effect at any later time. So no snapshot whose chunks it deletes is uploaded
  // afterwards.
  minUploadIndex_ = std::max(minUploadIndex_, applied + 1);
  Transaction transaction = context_.fenced(leaderValue);
  transaction.conditions.push_back({keys.manifest(), view.manifestBytes});

  KeyRange unpublished = keys.chunksUpTo(applied);
  if (view.manifest) {
    const KeyRange published = keys.chunks(*view.manifest);
    const KeyRange olderSnapshots{unpublished.key, published.key};
    transaction.deletes.push_back(olderSnapshots);
    trimLog(transaction, view.manifest->checkpoint.at.index);
    unpublished.key = published.end;
  }
  // The remaining chunks are those of failed uploads. They stay if a manifest may still come to name them.
  if (unpublished.key < unpublished.end && !manifestInDoubt_)
    transaction.deletes.push_back(std::move(unpublished));
  freed_ = true;
  context_.write(std::move(transaction), [this](const Response& response) {
    if (response.outcome == Outcome::Done) return context_.engine.reclaim();
    freed_ = false;
    reader_.askSurvey();
  });
}

}  // namespace clusterkit::etcd
