#include "datadir/rejoin_mark.hpp"

#include <fstream>

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "datadir/folder_lock.hpp"
#include "datadir/store_places.hpp"
#include "os/durable_files.hpp"
#include "os/replace_file.hpp"

namespace fs = std::filesystem;

namespace clusterkit {
namespace {

constexpr const char* kRemovedFile = "removed";
constexpr const char* kRejoiningFile = "rejoining";

std::optional<RejoinMark> readRejoinMark(const fs::path& file) {
  std::ifstream in(file);
  RejoinMark mark;
  in >> std::hex >> mark.member.value;
  for (std::string peer; in >> peer;) mark.peers.push_back(peer);
  return mark.peers.empty() ? std::nullopt : std::optional(mark);
}

}  // namespace

void markRemoved(const fs::path& dataDir, const RejoinMark& mark) {
  std::string lines = hex64(mark.member.value) + "\n";
  for (const std::string& peer : mark.peers) lines += peer + "\n";
  replaceFile(dataDir / kRemovedFile, lines);
}

bool isMarkedRemoved(const fs::path& dataDir) { return readRejoinMark(dataDir / kRemovedFile).has_value(); }

std::optional<fs::path> moveRemovedMemberAside(const fs::path& dataDir) try {
  if (!isMarkedRemoved(dataDir)) return std::nullopt;
  const FolderLock lock = FolderLock::ofNode(dataDir);
  const auto mark = readRejoinMark(dataDir / kRemovedFile);
  if (!mark) return std::nullopt;  // Another process was faster.
  const fs::path aside = dataDir / ("removed-" + hex64(mark->member.value));
  fs::create_directory(aside);
  if (const auto record = readRecord(dataDir)) {
    writeRecord(aside, *record);
    if (const auto place = placeOf(dataDir, *record)) moveContents(dataDir / *place, aside / *place);
  }
  for (const char* name : {"sink-backlog", "sink-crashes"})
    if (fs::is_directory(dataDir / name)) moveContents(dataDir / name, aside / name);
  for (const char* name : {"check-reports", "certificate-name"})
    if (fs::exists(dataDir / name)) fs::rename(dataDir / name, aside / name);
  sync(aside);
  fs::rename(dataDir / kRemovedFile, dataDir / kRejoiningFile);
  sync(dataDir);
  return aside;
} catch (const std::system_error& error) {
  throw NodeFailure(kExitStore, "the data of the removed member cannot be moved aside: " +
                                    std::string(error.what()) + "; check the disk, then restart the node");
}

std::optional<RejoinMark> pendingRejoin(const fs::path& dataDir) {
  return readRejoinMark(dataDir / kRejoiningFile);
}

void finishRejoin(const fs::path& dataDir) { fs::remove(dataDir / kRejoiningFile); }

}  // namespace clusterkit
