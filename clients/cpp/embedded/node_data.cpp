// The key-value store of the public Node.
#include "clients/cpp/embedded/answered.hpp"
#include "clients/cpp/embedded/node_parts.hpp"

namespace clusterkit {
namespace {

std::optional<DataValue> valueIn(const ClusterState& state, const std::string& key) {
  const StoredValue* value = state.findValue(key);
  return value != nullptr ? std::optional(DataValue{*value->bytes, value->version}) : std::nullopt;
}

// Converts the outcome of a change that was conditional on a version.
DataChange changeOf(const Outcome& outcome) {
  const bool otherVersion =
      outcome.code == OutcomeCode::VersionConflict || outcome.code == OutcomeCode::NotFound;
  if (!outcome.applied() && !otherVersion) throw NodeError(outcome.message, 0);
  return {outcome.applied(), outcome.version};
}

}  // namespace

Outcome Node::Parts::propose(CommandBody change) {
  requireRunning();
  Answered<Outcome> answered;
  node.cluster().proposer.propose(std::move(change), {deadline(), std::nullopt}, answered.callback());
  return answered.wait();
}

void Node::Parts::catchUp() {
  requireRunning();
  Answered<LogIndex> answered;
  node.cluster().proposer.readBarrier(deadline(), answered.callback());
  answered.wait();
}

std::uint64_t Node::setData(const std::string& key, const std::string& bytes) {
  const auto entered = enterNode(this);
  const Outcome outcome = parts_->propose(SetValue{key, bytes, std::nullopt});
  if (!outcome.applied()) throw NodeError(outcome.message, 0);
  return outcome.version;
}

DataChange Node::setDataIf(const std::string& key, const std::string& bytes, std::uint64_t expectedVersion) {
  const auto entered = enterNode(this);
  return changeOf(parts_->propose(SetValue{key, bytes, expectedVersion}));
}

std::optional<DataValue> Node::getData(const std::string& key) const {
  const auto entered = enterNode(this);
  parts_->catchUp();
  return valueIn(*parts_->node.coordinator().state(), key);
}

std::optional<DataValue> Node::getLocalData(const std::string& key) const {
  const auto entered = enterNode(this);
  return valueIn(*parts_->node.coordinator().state(), key);
}

bool Node::deleteData(const std::string& key) {
  const auto entered = enterNode(this);
  const Outcome outcome = parts_->propose(DeleteValue{key, std::nullopt});
  if (outcome.code == OutcomeCode::NotFound) return false;
  if (!outcome.applied()) throw NodeError(outcome.message, 0);
  return true;
}

DataChange Node::deleteDataIf(const std::string& key, std::uint64_t expectedVersion) {
  const auto entered = enterNode(this);
  return changeOf(parts_->propose(DeleteValue{key, expectedVersion}));
}

std::vector<DataEntry> Node::listData(const std::string& prefix) const {
  const auto entered = enterNode(this);
  if (!parts_->isAtRest()) parts_->catchUp();
  return listLocalData(prefix);
}

std::vector<DataEntry> Node::listLocalData(const std::string& prefix) const {
  const auto entered = enterNode(this);
  const auto state = parts_->node.coordinator().state();
  std::vector<DataEntry> out;
  for (auto at = state->values.from(prefix); at && at->key.starts_with(prefix); ++at)
    out.push_back({at->key, at->value.version, at->value.bytes->size()});
  return out;
}

}  // namespace clusterkit
