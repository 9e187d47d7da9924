#include "explain/copy_hooks.hpp"

#include <cctype>

namespace clusterkit::explain {

std::optional<Wait> waitForFirstHook(const ClusterState& state) {
  if (!tracksStores(state) || !state.stores.empty()) return std::nullopt;
  return Wait{
      "With handoff = safe the application copies the data, but no copy hook or ShardedStore is running.",
      std::nullopt, "Run clusterkit check to see what is missing (docs/develop/shard.md)."};
}

Wait waitForCopy(const CopyWait& wait) {
  const auto sentence = [](std::string text) {
    text.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(text.front())));
    return text + ".";
  };
  // A sentence that begins with a node's ID must not change it.
  return {wait.reason.starts_with("the ") ? sentence(wait.reason) : wait.reason + ".", std::nullopt,
          sentence(wait.remedy)};
}

Wait waitForHook(const ClusterState& state, MemberId node, const std::string& task,
                 std::optional<WallTime> since) {
  const NodeId id(state.nodeIdOf(node));
  if (state.findStore(node) == nullptr)
    return {"No copy hook has started on " + id + ", which has to " + task + ".", since,
            "Run clusterkit check to see why."};
  return {"The copy hook of " + id + " has yet to " + task + ".", since,
          "If it takes too long, clusterkit check shows the state of that sink and its last error."};
}

std::string describeKeptData(const std::string& nodes, const std::string& partitions) {
  return "The data of " + partitions + " is kept on " + nodes +
         ", because nobody has copied it from there; clusterkit check says whether to merge it.";
}

}  // namespace clusterkit::explain
