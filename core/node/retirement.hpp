// Takes a node out of service when its cluster continues without it. It never deletes data: the operator may
// need the data directory to undo a mistaken recovery (docs/operate/recovery.md, "Generations").
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "node/local_member.hpp"

namespace clusterkit {

// A node that was removed exits. A node that is superseded keeps running without its consensus: it serves
// reads of its last state, and reports the problem until an operator replaces its data directory. Retirement
// is the only writer of Identity::supersededBy in a running node. Use it on the node loop. All references
// must outlive it.
class Retirement {
 public:
  // `stopActivity` must stop everything that could start the consensus again. It is called before the
  // consensus of a superseded node stops.
  Retirement(NodeBase& base, Startup& startup, LocalMember& member, std::filesystem::path dataDir,
             std::function<void()> stopActivity);

  // Ends the node with exit code 0. After an automatic removal, `peers` are the addresses at which its next
  // start joins as a new member. The node fails instead if it cannot record them.
  void exitAsRemoved(const std::vector<std::string>& peers);
  // Retires the node, because the later generation `by` has replaced its cluster.
  void retireAsSuperseded(ClusterId by);
  // Retires the node, because the node whose data directory it has copied runs at `original`.
  void retireAsDuplicateOf(const std::string& original);
  // Logs why the node is retired, and makes that its problem for good. Call it instead of starting the
  // consensus if an earlier run has retired.
  void reportRetired();

 private:
  NodeBase& base_;
  Startup& startup_;
  LocalMember& member_;
  const std::filesystem::path dataDir_;
  const std::function<void()> stopActivity_;
};

}  // namespace clusterkit
