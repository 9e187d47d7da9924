// The messages for the operator when the engine's data is not this node's log.
#include "log/follow/reader.hpp"
#include "log/wire/codec.hpp"

namespace clusterkit::etcd {
namespace {

Problem ofAnotherOwner(const std::string& where, std::optional<std::uint64_t> owner, std::uint64_t cluster) {
  if (owner && CK_SAME_CLUSTER(*owner, cluster))
    return {CK_PROBLEM_SUPERSEDED, where + " belongs to another generation of this cluster (" +
                                       hex64(*owner) +
                                       ") since a recovery or a restore: stop this node, move its data "
                                       "directory aside and let it join (cluster.seeds)"};
  return {CK_PROBLEM_FOREIGN,
          where + " belongs to " + (owner ? "the cluster " + hex64(*owner) : "something else") +
              ": give each cluster its own [consensus] prefix; to join that cluster, "
              "move this node's data directory aside and set cluster.seeds; if none of its "
              "nodes has a data directory left, see docs/operate/recovery.md"};
}

}  // namespace

std::optional<Problem> Reader::problem() const {
  if (isGood() || standing_ == Standing::Unknown) return std::nullopt;
  const std::string where = "the prefix '" + context_.settings.prefix.substr(0, 64) + "' in etcd";
  const std::string recover =
      "stop all nodes, and run 'clusterkit recover' on the data directory with the newest log; the others "
      "join with empty directories";
  if (owner_ && decodeOwner(*owner_) != context_.cluster)
    return ofAnotherOwner(where, decodeOwner(*owner_), context_.cluster);
  if (standing_ == Standing::Rewound)
    return Problem{CK_PROBLEM_REWOUND,
                   "the log in etcd " + detail_ + ", as after etcd was put back from a backup: " + recover};
  if (standing_ == Standing::Vacant)
    return Problem{CK_PROBLEM_DELETED, "this cluster's keys are gone from " + where +
                                           ": check [consensus] endpoints and prefix; if the keys were "
                                           "deleted, " +
                                           recover};
  return Problem{CK_PROBLEM_OTHER, "the key '" + detail_.substr(0, 128) +
                                       "' in etcd is damaged, or of a newer version: upgrade this node, or " +
                                       recover};
}

}  // namespace clusterkit::etcd
