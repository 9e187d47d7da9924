// Decides which servers a merge by copy hooks reads, and which must keep their data. Such servers have no
// marks, so any of them may have writes that the others lack.
#include <algorithm>

#include "cluster/apply/apply_gathering.hpp"
#include "cluster/apply/apply_moves.hpp"

namespace clusterkit {

bool Gathering::isDeferred(MemberId member) const { return contains(deferred_, member); }

// Clients have never written to an owner without a store.
void Gathering::deferAllBut(const Owners& merged) {
  deferred_ = difference(copies_.owners(), merged);
  std::erase_if(deferred_, [this](MemberId owner) { return state_.findStore(owner) == nullptr; });
}

void Gathering::admitDeferred() {
  if (deferred_.empty() || !(isMerging() ? copies_.whole().empty() : isServed())) return;
  for (const MemberId owner : Owners(deferred_)) {
    if (!copies_.owns(owner) || !storeAnswers(state_, owner)) continue;
    std::erase(deferred_, owner);
    put({owner, MergeRole::Extra});  // rule MergeLateOwners
  }
}

void Gathering::mergeOwners(MemberId awaited) {
  if (copies_.whole().empty() && !isMerging()) return;
  if (const Owners whole = copies_.trustNobody(); !whole.empty()) {
    record_ = {{record_.newest.partition, {}, {}}, Phase::Merging};
    for (const MemberId owner : whole)
      put({owner, owner == whole.front() ? MergeRole::Base : MergeRole::Extra});
  }
  if (awaited) put({awaited, MergeRole::Extra});
  deferAllBut(sources());
}

void Gathering::copiedFrom(const Owners& sources) {
  copied_ = sources;
  kept_ = difference(kept_, sources);
}

void Gathering::released(MemberId member) {
  const bool mayHaveMore = hasUnknownData(state_, member) || isDeferred(member);
  if (mayHaveMore && !contains(copied_, member) && !contains(kept_, member))
    kept_.push_back(member);  // rule DropOnlyWhatWasCopied
}

void Gathering::keepAtFormerOwners() {
  const OwnerHistory* history = state_.ownerHistory.find(BigEndianKey(record_.newest.partition));
  if (history == nullptr) return;
  for (const PastOwners& past : changesIn(*history)) {
    for (const NodeId& id : past.owners) {
      const NodeRecord* node = state_.findNode(id);
      if (node != nullptr && !copies_.owns(node->spec.member) && !contains(kept_, node->spec.member))
        kept_.push_back(node->spec.member);  // rule NoDropAfterALoss
    }
  }
}

}  // namespace clusterkit
