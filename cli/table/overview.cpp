#include "cli/table/overview.hpp"

#include <algorithm>
#include <string_view>

#include "base/text.hpp"

namespace clusterkit::cli {
namespace {

struct Summary {
  std::string_view firstCommand, text;
};

constexpr Summary kSummaries[] = {
    {"check", "find problems, and say how to fix them"},
    {"status", "show the state of one node"},
    {"wait", "wait until a node is ready"},
    {"nodes", "list the nodes"},
    {"partitions", "list the partitions and their owners"},
    {"lookup", "find the owners of a key"},
    {"events", "print or follow the cluster's events"},
    {"explain", "say why a partition or node is in its state"},
    {"simulate", "predict the effect of a failure or a new node"},
    {"owners", "show the past owners of a partition"},
    {"can-stop", "ask whether the cluster can spare a node"},
    {"drain", "move all partitions off a node"},
    {"undrain", "let a drained node take partitions again"},
    {"remove", "remove a node permanently"},
    {"transfer", "make another node the leader"},
    {"reload", "apply a node's changed configuration file"},
    {"settings", "show or change the replication factor and quotas"},
    {"upgrade", "show or finish a rolling upgrade"},
    {"rebalance", "spread the partitions evenly"},
    {"move", "pin a partition's primary to a node"},
    {"unpin", "remove such a pin"},
    {"stores", "list your application's data stores"},
    {"promote", "serve a partition that has no in-sync owner"},
    {"adopt", "take over data that is older than the cluster"},
    {"kv get", "read and write keys"},
    {"txn", "run an atomic transaction"},
    {"service list", "register services, and report their health"},
    {"service maintenance", "restart a service without failed requests"},
    {"lock", "run a program while holding a lock"},
    {"sessions", "list the sessions, which hold locks"},
    {"session end", "release a session's locks"},
    {"locks", "list the held locks"},
    {"work", "run a program for each partition it is granted"},
    {"group list", "manage worker groups"},
    {"sink list", "control the delivery of events to hooks"},
    {"login", "save a token for later commands"},
    {"logout", "forget the saved token"},
    {"access", "show, enable or disable authentication"},
    {"token new", "manage access tokens"},
    {"new certificates", "generate credentials"},
    {"snapshot save", "back up the cluster"},
    {"recover", "restart from one node after a quorum loss"},
    {"store inspect", "examine a node's storage"},
    {"plugins", "list the plugins of a node"},
    {"check-plugin", "run the conformance tests on a plugin"},
    {"new sink", "generate a plugin project"},
};

std::string summaryOf(const Command& command) {
  const auto* found = std::ranges::find(kSummaries, command.name, &Summary::firstCommand);
  return std::string(found != std::end(kSummaries) ? found->text : command.about);
}

}  // namespace

std::vector<OverviewRow> overviewOf(const CommandGroup& group) {
  std::vector<OverviewRow> rows;
  for (const Command& command : group.commands) {
    const std::vector<std::string> words = splitTrimmed(command.name, ' ');
    if (rows.empty() || rows.back().word != words[0]) rows.push_back({words[0], summaryOf(command), {}});
    if (words.size() > 1) rows.back().subcommands.push_back(words[1]);
  }
  return rows;
}

}  // namespace clusterkit::cli
