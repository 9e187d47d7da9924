#include "diagnosis/plugin_check.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace clusterkit::diagnosis {

namespace {

using NodesByText = std::map<std::string, std::vector<std::string>>;

struct PluginUse {
  NodesByText running, configured;  // The key is a plugin id.
  NodesByText problems;
  std::vector<std::string> switching;
};

PluginUse pluginUseOf(const ClusterResponse& cluster, const std::string& kind) {
  PluginUse use;
  for (const NodeResponse& node : cluster.nodes) {
    for (const PluginResponse& plugin : node.plugins) {
      if (plugin.kind != kind) continue;
      const bool isNext = plugin.state == PluginState::Prepared || plugin.state == PluginState::Preparing;
      (isNext ? use.configured : use.running)[plugin.id].push_back(node.id);
      if (plugin.state == PluginState::Preparing)
        use.problems[plugin.id + ": " + plugin.message].push_back(node.id);
      if (plugin.state == PluginState::Switching) use.switching.push_back(node.id);
    }
  }
  return use;
}

void addAwaitedNodes(const ClusterResponse& cluster, const std::string& kind, const std::string& id,
                     std::vector<std::string>& findings) {
  std::vector<std::string> unchanged, silent;
  for (const NodeResponse& node : cluster.nodes)
    if (std::ranges::none_of(node.plugins, [&](const PluginResponse& plugin) {
          return plugin.kind == kind && plugin.id == id;
        }))
      (node.silence.empty() ? unchanged : silent).push_back(node.id);
  const std::string change = "the change to " + kind + " " + id;
  if (!unchanged.empty())
    findings.push_back(change + " waits: restart " + joined(unchanged) + " with plugins." + kind + " = " +
                       id + ", one node at a time (docs/plugins/swap.md)");
  if (!silent.empty()) findings.push_back(change + " needs every node: start or remove " + joined(silent));
  if (unchanged.empty() && silent.empty())
    findings.push_back(change + " happens as soon as all nodes are prepared");
}

}  // namespace

std::optional<Subject> pluginsOf(const ClusterResponse& cluster) {
  Subject subject{"plugins", "", {}};
  std::vector<std::string> parts;
  for (const std::string kind : {"consensus", "transport", "store"}) {
    const PluginUse use = pluginUseOf(cluster, kind);
    for (const auto& [id, nodes] : use.running)
      parts.push_back(kind + " " + id + (use.running.size() > 1 ? " (" + joined(nodes) + ")" : ""));
    for (const auto& [id, nodes] : use.configured) {
      parts.push_back(id + " configured (" + joined(nodes) + ")");
      addAwaitedNodes(cluster, kind, id, subject.findings);
    }
    for (const auto& [problem, nodes] : use.problems)
      subject.findings.push_back(joined(nodes) + " cannot change to " + kind + " " + problem);
    if (use.switching.empty()) continue;
    subject.findings.push_back("the switch of the " + kind + " is not finished on " + joined(use.switching) +
                               (kind == "consensus"
                                    ? ", and cannot be taken back: if the new consensus cannot be repaired, "
                                      "run clusterkit recover (docs/plugins/swap.md)"
                                    : ""));
  }
  if (parts.empty()) return std::nullopt;
  subject.summary = joined(parts);
  return subject;
}

}  // namespace clusterkit::diagnosis
