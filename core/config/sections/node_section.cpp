#include "config/sections/node_section.hpp"

#include <algorithm>

#include "config/sections/keys.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<NodeSettings> kNodeKeys[] = {
    into<&NodeSettings::id>(withoutBlanks(
        requiredOption("id", CK_TYPE_STRING, "Stable name of this node, unique in the cluster"))),
    into<&NodeSettings::name>(
        reloadable(option("name", CK_TYPE_STRING, nullptr, "Display name; the id if not set"))),
    into<&NodeSettings::dataDir>(
        option("data_dir", CK_TYPE_PATH, nullptr,
               "Data directory; clusterkit-data/<id> in the working directory if not set")),
    into<&NodeSettings::zone>(reloadable(
        option("zone", CK_TYPE_STRING, "", "Failure zone: copies of a partition are spread over zones"))),
    into<&NodeSettings::weight>(
        reloadable(option("weight", CK_TYPE_INT, "1",
                          "Share of the partitions relative to other nodes; 0 owns nothing", 0, 1'000'000))),
    into<&NodeSettings::voter>(reloadable(
        option("voter", CK_TYPE_BOOL, "true",
               "With false, this node gets no vote and does not bootstrap a cluster; a voter keeps its vote "
               "until the cluster can spare it. No effect with etcd"))),
    into<&NodeSettings::leaveOnStop>(reloadable(
        option("leave_on_stop", CK_TYPE_BOOL, "false",
               "A clean stop moves the partitions to other nodes and takes this node out of the cluster"))),
    into<&NodeSettings::leaveTimeout>(reloadable(option(
        "leave_timeout", CK_TYPE_DURATION, "5s",
        "Timeout for leave_on_stop, including the copying of data; a node that still has partitions or a "
        "vote then stops but stays a member",
        100 * kMillisecond, kHour))),
    into<&NodeSettings::sinkBacklog>(option("sink_backlog", CK_TYPE_SIZE, "1GiB",
                                            "Disk space for each sink's undelivered events; 0: none", 0,
                                            64 * kGiB)),
};

bool isNodeId(std::string_view id) {
  const auto plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  };
  const auto allowed = [&](char c) { return plain(c) || c == '.' || c == '-' || c == '_'; };
  return !id.empty() && id.size() <= kMaxName && plain(id.front()) &&
         std::all_of(id.begin(), id.end(), allowed);
}

}  // namespace

SectionSchema nodeSection() { return {"node", false, SectionOwner::Core, "This node.", rowsOf(kNodeKeys)}; }

NodeSettings readNode(const CheckedOptions& options, const SettingsFolders& directories) {
  auto node = readKeys(kNodeKeys, options);
  if (!isNodeId(node.id)) {
    throw options.fault(
        "id",
        "is not a node id; allowed: 1 to 128 letters, digits, '.', '-' and '_', the first a letter or digit");
  }
  checkName(options, "name");
  checkName(options, "zone");
  if (node.name.empty()) node.name = node.id;
  if (!options.has("data_dir"))
    node.dataDir = (directories.working / "clusterkit-data" / node.id).lexically_normal();
  return node;
}

}  // namespace clusterkit
