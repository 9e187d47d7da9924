// A full engine accepts only deletes. The leader deletes what is not needed, and retries a small put until
// one succeeds.
#include <algorithm>
#include <utility>

#include "log/lead/archive.hpp"
#include "log/wire/codec.hpp"

namespace clusterkit::etcd {

void Archive::trim(Transaction& transaction, std::uint64_t index) const {
  transaction.deletes.push_back(context_.keys.batchesUpTo(index));
  transaction.deletes.push_back(context_.keys.partsUpTo(index));
}

void Archive::watchSpace(const Leader& term) {
  if (probing_ || !context_.due(probeAt_)) return;
  probeAt_ = context_.now() + context_.beat();
  context_.again();
  const bool isFull = context_.health.whyFull(context_.now()).has_value();
  if (!isFull) freed_ = false;
  if (!isFull && !context_.engine.state().full && !context_.health.whyDenied(context_.now())) return;
  if (isFull && !freed_ && !upload_) freeSpace(term);
  // No follower watches this key. A refused probe also keeps the problem from expiring in Health.
  Transaction probe = context_.fenced(term);
  probe.puts.push_back({context_.keys.probe(), encode(term), term.lease});
  probing_ = true;
  context_.write(std::move(probe), [this](const Response&) { probing_ = false; });
}

// The request may take effect at any later time. So no snapshot whose chunks it deletes is uploaded
// afterwards.
void Archive::freeSpace(const Leader& term) {
  const Keys& keys = context_.keys;
  const View& view = reader_.view();
  const std::uint64_t index = replica_.applied().index;
  leastIndex_ = std::max(leastIndex_, index + 1);
  Transaction transaction = context_.fenced(term);
  transaction.conditions.push_back({keys.manifest(), view.manifestBytes});
  KeyRange others = keys.chunksUpTo(index);
  if (view.manifest) {
    const KeyRange kept = keys.chunks(*view.manifest);
    transaction.deletes.push_back({std::exchange(others.key, kept.end), kept.key});
    trim(transaction, view.manifest->checkpoint.at.index);
  }
  if (others.key < others.end && !mayPublish_) transaction.deletes.push_back(std::move(others));
  freed_ = true;
  context_.write(std::move(transaction), [this](const Response& response) {
    if (response.outcome == Outcome::Done) return context_.engine.reclaim();
    freed_ = false;
    reader_.askSurvey();
  });
}

}  // namespace clusterkit::etcd
