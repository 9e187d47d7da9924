#include "datadir/diverged_mark.hpp"

#include <fstream>

#include "base/text.hpp"
#include "os/replace_file.hpp"

namespace clusterkit {
namespace {

constexpr const char* kDivergedFile = "diverged";

}  // namespace

bool showsDivergence(std::string_view failure) {
  return failure.find("CommittedEntriesNeverChange") != std::string_view::npos;
}

void markDiverged(const std::filesystem::path& dataDir, ClusterId cluster) {
  replaceFile(dataDir / kDivergedFile, hex64(cluster.value) + "\n");
}

bool isMarkedDiverged(const std::filesystem::path& dataDir, ClusterId cluster) {
  std::string marked;
  return std::ifstream(dataDir / kDivergedFile) >> marked && marked == hex64(cluster.value);
}

std::string divergenceAdvice(const std::filesystem::path& dataDir) {
  return "this node has acknowledged writes that the leader lacks, so the leader probably runs on an old "
         "copy of its data. "
         "To keep those writes, stop all nodes and run 'clusterkit recover " +
         dataDir.string() +
         "' (docs/operate/recovery.md). To continue without them, move that directory aside";
}

}  // namespace clusterkit
