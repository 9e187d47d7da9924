#include "simulation/engine/engine_invariants.hpp"

#include <functional>
#include <utility>

#include "log/wire/codec.hpp"

namespace clusterkit::sim {
namespace {

using Applied = EngineInvariants::Command;

std::uint64_t digestOf(std::string_view bytes) { return std::hash<std::string_view>{}(bytes); }

bool holds(const std::vector<Applied>& log, const Applied& command) {
  return command.index < log.size() && log[command.index].epoch == command.epoch &&
         log[command.index].digest == command.digest;
}

template <class Value>
std::optional<Value> valueAt(const FakeEtcd& etcd, const std::string& key) {
  const auto records = etcd.recordsIn({key, {}});
  return records.empty() ? std::nullopt : etcd::decode<Value>(records[0].value);
}

}  // namespace

EngineInvariants::EngineInvariants(FakeEtcd& etcd, etcd::Keys keys, Verdict& verdict)
    : etcd_(etcd), keys_(std::move(keys)), verdict_(verdict) {
  etcd_.onWritten = [this](const etcd::Transaction& transaction) { written(transaction); };
}

void EngineInvariants::written(const etcd::Transaction& transaction) {
  if (!etcd_.misuse.empty()) verdict_.broken("EngineIsUsedByItsRules", etcd_.misuse);
  for (const etcd::Put& put : transaction.puts)
    if (keys_.isBatch(put.key)) append(put.value);
  if (!transaction.deletes.empty()) checkWholeness();
}

void EngineInvariants::append(const std::string& bytes) {
  std::optional<etcd::Batch> batch = etcd::decodeBatch(bytes);
  if (batch && batch->parts != 0)
    for (const etcd::Record& part : etcd_.recordsIn(keys_.parts(batch->after))) batch->body += part.value;
  if (!batch || !etcd::decodeBody(*batch) || batch->before.index + 1 != log_.size())
    return verdict_.broken("EngineHasOneLog", "a batch does not follow index " + text(log_.size() - 1));
  for (const etcd::Entry& entry : batch->entries)
    log_.push_back({entry.at.index, entry.at.epoch, digestOf(entry.data)});
}

// A node with an empty disk must be able to catch up from the engine alone.
void EngineInvariants::checkWholeness() {
  std::uint64_t reached = 0;
  if (const auto manifest = valueAt<etcd::Manifest>(etcd_, keys_.manifest())) {
    std::uint64_t size = 0;
    for (const etcd::Record& chunk : etcd_.recordsIn(keys_.chunks(*manifest))) size += chunk.value.size();
    if (size != manifest->size) verdict_.broken("EngineHasTheWholeLog", "chunks of the snapshot are missing");
    reached = manifest->checkpoint.at.index;
  }
  for (const etcd::Record& record : etcd_.recordsIn(keys_.batchesAfter(reached))) {
    const auto batch = etcd::decodeBatch(record.value);
    if (!batch || batch->before.index > reached) break;
    if (batch->parts != 0 && etcd_.recordsIn(keys_.parts(batch->after)).size() != batch->parts) break;
    reached = batch->after.index;
  }
  if (reached + 1 != log_.size())
    verdict_.broken("EngineHasTheWholeLog", "it ends at index " + text(reached));
}

void EngineInvariants::committed(MemberId member, std::span<const Committed> entries) {
  for (const Committed& entry : entries) {
    const Command command{entry.index.value, entry.term.value, digestOf(entry.command)};
    const Command before = std::exchange(lastApplied_[member], command);
    const auto follows = [&](const std::vector<Command>& log) {
      return holds(log, command) && holds(log, before);
    };
    if (follows(log_) || follows(beforeRewind_)) continue;
    verdict_.broken(
        hasRewound() ? "LogsNeverMix" : "CommitIsInTheEngine",
        "member " + text(member.value) + " applies " + text(command.index) + ":" + text(command.epoch));
  }
}

void EngineInvariants::rewound() {
  beforeRewind_ = log_;
  rewoundTo_ = valueAt<etcd::Position>(etcd_, keys_.head()).value_or(etcd::Position()).index;
  log_.resize(*rewoundTo_ + 1);
}

Applied EngineInvariants::lastAppliedAt(MemberId member) const {
  const auto found = lastApplied_.find(member);
  return found == lastApplied_.end() ? Command() : found->second;
}

bool EngineInvariants::isInLog(const Command& command) const { return holds(log_, command); }

}  // namespace clusterkit::sim
