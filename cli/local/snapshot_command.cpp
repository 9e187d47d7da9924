// `clusterkit snapshot save|inspect|restore`: a copy of the whole replicated state, made while the cluster
// runs, and a new life of the cluster that begins with it.
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

#include "base/cluster_generation.hpp"
#include "base/text.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/facts.hpp"
#include "cli/local/new_life.hpp"
#include "cli/local/restored_store.hpp"
#include "cli/local/running_cluster.hpp"
#include "cli/local/snapshot_target.hpp"
#include "cli/output/progress.hpp"
#include "cluster/apply/restored_state.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/codec/snapshot.hpp"
#include "datadir/access_mark.hpp"
#include "os/random.hpp"

namespace fs = std::filesystem;

namespace clusterkit::cli {
namespace {

// The node gives up after ten minutes.
constexpr http::ClientTimeouts kPatience{std::chrono::seconds(2), std::chrono::seconds(30),
                                         std::chrono::minutes(11)};

class FileError : public std::runtime_error {
 public:
  FileError(const fs::path& file, const std::string& what)
      : std::runtime_error(file.string() + ": " + what) {}
};
[[noreturn]] void refuse(const fs::path& file) {
  throw FileError(file, std::generic_category().message(errno));
}

// `-` is standard input or output.
fs::path pathOf(const std::string& word) {
  return word == kStandardStream ? fs::path(word) : fs::absolute(word);
}

// A snapshot that was read to its end.
struct Copy {
  ClusterState state;
  std::uintmax_t bytes;
};

SnapshotSummary summaryOf(const ClusterState& state) {
  SnapshotSummary summary{state.level, state.facts->id, state.appliedIndex, state.lastStamp,
                          stateHash(state)};
  for (const auto& entry : state.nodes) summary.nodes.push_back(entry.key);
  summary.values = state.values.size();
  return summary;
}

// Reads a snapshot piece by piece; `from` is what errors name.
class CopyReader {
 public:
  explicit CopyReader(std::string verb, std::uintmax_t expected = 0)
      : verb_(std::move(verb)), expected_(expected) {}

  void feed(std::string_view piece) {
    reader_.feed(piece);
    bytes_ += piece.size();
    progress_.show(
        verb_ + " " + sizeInWords(bytes_) + (expected_ == 0 ? "" : " of " + sizeInWords(expected_)), bytes_,
        expected_);
  }
  Copy finish(const fs::path& from) { return {stateIn(reader_.finish(), from), bytes_}; }
  // Works like finish(), but also accepts a complete snapshot of a newer feature level.
  SnapshotSummary summarize(const fs::path& from) {
    auto read = reader_.finish();
    const auto* error = std::get_if<SnapshotError>(&read);
    if (error == nullptr || !error->newer) return summaryOf(stateIn(std::move(read), from));
    progress_.clear();
    return *error->newer;
  }
  std::uintmax_t bytes() const { return bytes_; }

 private:
  ClusterState stateIn(std::variant<ClusterState, SnapshotError> read, const fs::path& from) {
    progress_.clear();
    if (const auto* error = std::get_if<SnapshotError>(&read))
      throw FileError(from,
                      (error->newer ? "cannot be read: " : "is not a complete snapshot: ") + error->message);
    return std::get<ClusterState>(std::move(read));
  }

  const std::string verb_;
  const std::uintmax_t expected_;  // 0: not known
  Progress progress_;
  SnapshotReader reader_;
  std::uintmax_t bytes_ = 0;
};

Copy load(const Session& session, const fs::path& path) {
  std::ifstream file;
  if (path != kStandardStream) file.open(path, std::ios::binary);
  std::istream& in = path == kStandardStream ? session.in : file;
  if (!in) refuse(path);
  std::error_code isNoFile;
  const std::uintmax_t size = fs::file_size(path, isNoFile);
  CopyReader reader("has read", isNoFile || path == kStandardStream ? 0 : size);
  std::string piece(1 << 16, '\0');
  while (in.read(piece.data(), static_cast<std::streamsize>(piece.size())) || in.gcount() > 0)
    reader.feed({piece.data(), static_cast<std::size_t>(in.gcount())});
  if (in.bad()) refuse(path);
  return reader.finish(path);
}

void refuseRunningCluster(const Session& session, const StoppedNode& stopped, const Copy& copy,
                          const fs::path& file) {
  if (const std::string runs = findRunningNode(session, stopped, copy.state); !runs.empty())
    throw FileError(file,
                    runs +
                        ", and would be superseded by the restored one. A node that lost its data joins with "
                        "an empty directory. To test a backup, pass --drill. To replace the cluster, stop "
                        "all nodes first, or pass --force");
}

const NodeSpec& nodeIn(const Copy& copy, const fs::path& file, const std::string& id) {
  const NodeRecord* node = copy.state.findNode(id);
  if (node == nullptr)
    throw FileError(file, "there is no node " + inQuotes(id) + " in it; its nodes are " +
                              joined(summaryOf(copy.state).nodes));
  return node->spec;
}

Facts factsOf(const SnapshotSummary& summary, std::uintmax_t bytes, const fs::path& file) {
  Facts facts;
  facts.set("file", file.string());
  facts.setSize("bytes", bytes);
  facts.set("cluster", hex64(summary.cluster.value));
  facts.set("generation", generationOf(summary.cluster));
  facts.set("index", summary.index.value);
  facts.set("written", timeSpan(rfc3339(summary.written)));
  facts.set("hash", hex64(summary.hash));
  facts.set("nodes", joined(summary.nodes));
  facts.set("values", summary.values);
  return facts;
}

Facts factsOf(const Copy& copy, const fs::path& file) {
  return factsOf(summaryOf(copy.state), copy.bytes, file);
}

}  // namespace

// The file appears whole, or stays as it was.
void snapshotSave(const Session& session, const Arguments& arguments) {
  const bool local = arguments.value("--local").has_value();
  const fs::path file = pathOf(arguments.word(0));
  const auto target = openSnapshotTarget(file, session.out.exact());
  CopyReader reader("has saved");
  session.client.setTimeouts(kPatience);
  checked(session.client.download(local ? "/v1/snapshot?consistency=local" : "/v1/snapshot",
                                  [&](std::string_view piece) {
                                    reader.feed(piece);
                                    target->write(piece);
                                  }));
  const SnapshotSummary summary = reader.summarize(session.client.address());
  target->finish();
  if (summary.level > kNewestLevel)
    say("warning: the backup is complete, but has feature level " + std::to_string(summary.level) +
        ", so only a newer CLI can verify its contents and restore it");
  // What is said must not get between the bytes.
  Printer out = isStandardOutput(file) ? standardError() : session.out;
  factsOf(summary, reader.bytes(), file).print({session.client, session.output, session.in, out});
}

void snapshotInspect(const Session& session, const Arguments& arguments) {
  const fs::path file = pathOf(arguments.word(0));
  factsOf(load(session, file), file).print(session);
}

void snapshotRestore(const Session& session, const Arguments& arguments) {
  const bool forced = arguments.has("--force"), onlyShows = arguments.has("--dry-run");
  const LifeOptions options = lifeOptionsOf(arguments);
  const std::string store = arguments.word(3, ""), consensus = arguments.word(4, "");
  if (store.starts_with("--") || consensus.starts_with("--")) arguments.refuse();
  StoppedNode stopped(arguments, 1);
  const std::string id = arguments.word(2, stopped.configuredId().value_or("").c_str());
  if (id.empty()) arguments.refuse("NODE or --config is missing");
  const fs::path file = pathOf(arguments.word(0));
  const bool isDrill = arguments.has("--drill");
  if (isDrill && options.keepsNodes) arguments.refuse("only one of --drill and --keep-nodes is possible");
  Copy copy = load(session, file);
  if (isDrill) copy.state = asUnrelatedCluster(std::move(copy.state), random64());
  const NodeSpec& node = nodeIn(copy, file, id);
  const std::string firstId = arguments.value("--keep-nodes").value_or(id);
  const NodeSpec& first = nodeIn(copy, file, firstId);
  const bool begins = node.member == first.member, mayHarm = begins && !forced && !isDrill;
  if (mayHarm && !onlyShows) refuseRunningCluster(session, stopped, copy, file);
  const auto next = nextGeneration(copy.state.facts->id, random64());
  if (!next) throw FileError(file, "the cluster has had 65535 generations: bootstrap a new one");
  stopped.planFolder(store, consensus);
  const NewLife life{*next, first.member, {}, {}, std::chrono::system_clock::now(), options};
  const Copy restoredCopy{restoredState(copy.state, life), copy.bytes};
  Facts facts = begins ? factsOf(restoredCopy, file) : Facts();
  if (!begins) facts.set("joins", first.id);
  facts.set("folder", stopped.dataDir().string());
  announce(session, differencesOf(copy.state, restoredCopy.state), facts);
  if (onlyShows)
    facts.setJson("dry_run", "true");
  else if (begins)
    createStore({stopped, {node.member, *next, node.boot, node.id}, {}, copy.bytes}, restoredCopy.state);
  else
    createEmptyStore({stopped,
                      {node.member, ClusterId(), node.boot, node.id},
                      {{kAccessName, std::string(toString(accessModeOf(copy.state)))}}});
  facts.print(session);
  if (!onlyShows) return;
  // A dry run refuses last: an operator wants to see the differences before the cluster is stopped.
  session.out.flush();
  if (mayHarm) refuseRunningCluster(session, stopped, copy, file);
  checkNewStore(stopped);
}

}  // namespace clusterkit::cli
