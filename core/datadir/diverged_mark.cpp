#include "datadir/diverged_mark.hpp"

#include <fstream>

#include "base/released_messages.hpp"
#include "base/text.hpp"
#include "os/replace_file.hpp"

namespace clusterkit {
namespace {

constexpr const char* kDivergedFile = "diverged";

}  // namespace

bool showsDivergence(std::string_view failure) { return released_messages::namesDivergedLog(failure); }

void markDiverged(const std::filesystem::path& dataDir, ClusterId cluster) {
  replaceFile(dataDir / kDivergedFile, hex64(cluster.value) + "\n");
}

bool isMarkedDiverged(const std::filesystem::path& dataDir, ClusterId cluster) {
  std::string marked;
  return std::ifstream(dataDir / kDivergedFile) >> marked && marked == hex64(cluster.value);
}

std::string divergenceAdvice(const std::filesystem::path& dataDir) {
  return "this node and its leader have different acknowledged writes, so one of them was rolled back to an "
         "old copy of its data. "
         "If this node was, move its data directory aside, and let it join again. If the leader was, this "
         "node may have the last copy of later writes: "
         "stop all nodes, and run 'clusterkit recover " +
         dataDir.string() + "' (docs/operate/recovery.md)";
}

}  // namespace clusterkit
