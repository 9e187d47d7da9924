#include "log/follow/reader.hpp"

#include <algorithm>
#include <utility>

#include "log/wire/codec.hpp"

namespace clusterkit::etcd {
namespace {

// The engine limits a read by the number of keys only, so that number follows the size of recent batches. It
// is lowered after a failed read, which may have been too large for its timeout.
constexpr std::uint64_t kFirstBatches = 16, kMaxBatches = 256, kBytesPerRead = 8u << 20;

// The positions of the ranges in a read. The batches, if requested, come last.
enum Range : std::uint8_t { kOwner, kHead, kLeader, kSuccessor, kHolders, kManifest };

std::optional<std::string> valueIn(const std::vector<Record>& records) {
  return records.empty() ? std::nullopt : std::optional(records.front().value);
}

template <class Value>
std::optional<Value> decodeFirst(const std::vector<Record>& records) {
  return records.empty() ? std::nullopt : decode<Value>(records.front().value);
}

}  // namespace

Reader::Reader(Context& context, Replica& replica, Chain& chain)
    : context_(context), replica_(replica), chain_(chain), batchesPerRead_(kFirstBatches) {}

std::uint64_t Reader::askHead() {
  if (!std::exchange(headWanted_, true)) context_.again();
  return started_ + 1;
}

std::uint64_t Reader::askSurvey() {
  if (!std::exchange(surveyWanted_, true)) context_.again();
  return started_ + 1;
}

void Reader::hint(std::uint64_t index) { hinted_ = std::max(hinted_, index); }

bool Reader::isBehind() const {
  return isGood() && chain_.hasRoom() && !chain_.hasGap() &&
         chain_.horizon().index < std::max(view_.head.index, hinted_);
}

bool Reader::watchesHolders() const { return !view_.leader || view_.leader->run == context_.run; }

void Reader::verifyChain() {
  if (isGood() && chain_.hasForked()) contradict("has other entries than this node has seen");
  // A gap is normally bridged by the engine's snapshot. After a rewind, that snapshot may belong to another
  // history, and would replace the writes that only this node still has (../README.md, "After a rewind").
  if (isGood() && replica_.isDisputed() && chain_.hasGap())
    contradict("has contradicted this node's log before, and does not continue it");
  if (isGood() && replica_.end().index >= view_.head.index) replica_.setDisputed(false);
}

void Reader::advance(bool isSteady) {
  if (!std::exchange(watching_, true))
    context_.engine.watch(context_.keys.watched(), [this](const std::vector<Change>& changes) {
      context_.handle([&] { onChanges(changes); });
    });
  if (chain_.hasGap() && !sawGap_) surveyWanted_ = true;
  sawGap_ = chain_.hasGap();

  const Duration pause = !isGood() || sawGap_            ? context_.longPause()
                         : isSteady && !watchesHolders() ? 2 * context_.lease()
                                                         : context_.lease() / 3;
  if (reading_) return;
  if (context_.due(surveyedAt_ + pause) || context_.health.isFailing()) surveyWanted_ = true;
  if ((surveyWanted_ || headWanted_ || isBehind()) && context_.due(retryAt_)) read();
}

void Reader::read() {
  const Keys& keys = context_.keys;
  const Position& horizon = chain_.horizon();
  const Request request{++started_,
                        std::exchange(surveyWanted_, false),
                        chain_.hasRoom() && standing_ != Standing::Rewound,
                        std::max({horizon.index, view_.head.index, replica_.reached().commit}),
                        std::max({horizon.epoch, view_.head.epoch, replica_.reached().term}),
                        context_.now()};
  std::vector<KeyRange> ranges{{keys.owner(), {}}, {keys.head(), {}}, {keys.leader(), {}}};
  if (request.isSurvey) {
    ranges.insert(ranges.end(), {{keys.successor(), {}}, keys.holders(), {keys.manifest(), {}}});
    surveyedAt_ = context_.now();
  }
  if (request.withLog)
    ranges.emplace_back(keys.batchesAfter(horizon.index)).limit = sawGap_ ? 1 : batchesPerRead_;
  headWanted_ = false;
  hinted_ = 0;
  reading_ = true;
  chain_.remember();
  context_.read(std::move(ranges), [this, request](const Response& response) {
    reading_ = false;
    if (response.outcome == Outcome::Done) {
      backoff_ = {};
      answered_ = request.number;
      return take(request, response);
    }
    surveyWanted_ = true;
    batchesPerRead_ = std::max<std::uint64_t>(batchesPerRead_ / 4, 1);
    backoff_ = std::clamp(2 * backoff_, context_.shortPause(), context_.longPause());
    retryAt_ = context_.now() + backoff_;
  });
}

void Reader::take(const Request& request, const Response& response) {
  const Records& records = response.records;
  const auto fail = [this](Standing standing) {
    if (standing_ != Standing::Rewound) standing_ = standing;
    view_.isWhole = false;
  };
  owner_ = valueIn(records[kOwner]);
  if (owner_ && decodeOwner(*owner_) != context_.cluster) return fail(Standing::Taken);
  if (!owner_ || records[kHead].empty()) return fail(Standing::Vacant);
  if (standing_ == Standing::Rewound) return;
  const auto head = decodeFirst<Position>(records[kHead]);
  const auto leader = decodeFirst<Leader>(records[kLeader]);
  if (!head || (!records[kLeader].empty() && (!leader || leader->epoch != head->epoch))) {
    detail_ = head ? context_.keys.leader() : context_.keys.head();
    return fail(Standing::Unreadable);
  }
  if (!takeHead(request, *head)) return;
  if (request.withLog) takeBatches(*head, records.back());
  if (standing_ == Standing::Rewound) return;

  standing_ = Standing::Good;
  if (leader != view_.leader || head->epoch != view_.head.epoch) view_.isWhole = false;
  view_.read = request.number;
  view_.head = *head;
  view_.leader = leader;
  chain_.expect(*head);
  if (request.isSurvey) takeSurvey(request, records);
  if (!view_.isWhole) surveyWanted_ = true;
}

// Returns whether `head` agrees with this node's log. A read is linearizable, so its head cannot be behind
// anything that this node knew when the read began. If it is behind or differs, the engine has lost writes,
// and this node stops following it (../README.md, "After a rewind").
bool Reader::takeHead(const Request& request, const Position& head) {
  if (head.index < request.minIndex) {
    contradict("ends at index " + std::to_string(head.index) + ", and this node has seen index " +
               std::to_string(request.minIndex));
    return false;
  }
  // The position includes a hash of the whole log, so it also shows a rewind after which others have written.
  const auto known = head.index == view_.head.index ? view_.head : chain_.positionAt(head.index);
  const bool epochWentBack = head.epoch < request.minEpoch;
  const bool differs = known && *known != head;
  if (epochWentBack || differs) {
    contradict("has another entry at index " + std::to_string(head.index) + " than this node");
    return false;
  }
  // A head beyond this node's log is checked later, when the batches up to it arrive.
  const bool isAhead = head.index > chain_.horizon().index;
  if (known || isAhead) return true;
  surveyWanted_ = true;  // A snapshot has passed this head meanwhile. The next read decides.
  return false;
}

void Reader::takeBatches(const Position& head, const std::vector<Record>& records) {
  if (!replica_.hasRoom()) return;
  std::uint64_t bytes = 1;
  for (const Record& record : records) {
    bytes += record.value.size();
    std::optional<Batch> batch = decodeBatch(record.value);
    const bool isSound = batch && batch->after.index <= head.index;
    const Chain::Fit fit = isSound ? chain_.offer(*std::move(batch)) : Chain::Fit::Hole;
    if (fit == Chain::Fit::Fork)
      return contradict("has another entry at index " + std::to_string(chain_.horizon().index) +
                        " than this node");
    if (fit == Chain::Fit::Taken) continue;
    if (chain_.horizon().index < head.index) chain_.noteGap();
    return;
  }
  if (records.empty() && chain_.horizon().index < head.index) chain_.noteGap();
  if (!records.empty())
    batchesPerRead_ = std::clamp<std::uint64_t>(kBytesPerRead * records.size() / bytes, 1,
                                                std::min(2 * batchesPerRead_, kMaxBatches));
}

void Reader::takeSurvey(const Request& request, const Records& records) {
  view_.survey = request.number;
  view_.surveyedAt = request.sentAt;
  view_.isWhole = true;
  view_.successor = decodeFirst<Successor>(records[kSuccessor]);
  view_.manifestBytes = valueIn(records[kManifest]);
  view_.manifest = decodeFirst<Manifest>(records[kManifest]);
  if (view_.manifest && view_.manifest->checkpoint.at.index > view_.head.index) view_.manifest.reset();
  view_.holders.clear();
  view_.ownHolderBytes.reset();
  for (const Record& record : records[kHolders]) {
    const std::optional<std::uint64_t> member = context_.keys.parseMember(record.key);
    if (!member) continue;
    view_.holders.emplace(*member, decode<Holder>(record.value).value_or(Holder{}));
    if (member == context_.self.id) view_.ownHolderBytes = record.value;
  }
}

void Reader::contradict(std::string how) {
  standing_ = Standing::Rewound;
  detail_ = std::move(how);
  chain_.clear();
  replica_.setDisputed(true);
  context_.again();
}

void Reader::onChanges(const std::vector<Change>& changes) {
  if (standing_ == Standing::Rewound) return;
  if (changes.empty()) surveyWanted_ = true;
  const Keys& keys = context_.keys;
  for (const Change& change : changes) {
    if (keys.isBatch(change.key)) {
      if (change.value && isGood()) onBatch(*change.value);
    } else if (change.key == keys.head()) {
      surveyWanted_ = surveyWanted_ || !change.value;
    } else if (const auto member = keys.parseMember(change.key)) {
      surveyWanted_ = surveyWanted_ || member == context_.self.id || watchesHolders();
    } else {
      surveyWanted_ = true;
    }
  }
}

// The watch may lag, so only a read may conclude that there is a hole or a fork.
void Reader::onBatch(const std::string& bytes) {
  std::optional<Batch> batch = decodeBatch(bytes);
  if (!batch) return hint(chain_.horizon().index + 1);
  if (batch->before == chain_.horizon() && chain_.hasRoom())
    chain_.offer(*std::move(batch));
  else
    hint(batch->after.index);
}

}  // namespace clusterkit::etcd
