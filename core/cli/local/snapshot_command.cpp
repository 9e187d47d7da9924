#include "cli/local/snapshot_command.hpp"

#include <Poco/JSON/Object.h>
#include <Poco/JSON/Parser.h>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <system_error>

#include "base/cluster_generation.hpp"
#include "base/text.hpp"
#include "cli/common/facts.hpp"
#include "cli/common/node_access.hpp"
#include "cli/local/new_life.hpp"
#include "cli/local/restored_store.hpp"
#include "cli/local/snapshot_target.hpp"
#include "cluster/apply/restored_state.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/codec/snapshot.hpp"
#include "os/random.hpp"

namespace fs = std::filesystem;

namespace clusterkit::cli {
namespace {

using Arguments = std::vector<std::string>;
using Poco::JSON::Object;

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

// Reads a snapshot piece by piece; `from` is what errors name.
class CopyReader {
 public:
  void feed(std::string_view piece) {
    reader_.feed(piece);
    bytes_ += piece.size();
  }
  Copy finish(const fs::path& from) {
    auto read = reader_.finish();
    if (const auto* error = std::get_if<SnapshotError>(&read))
      throw FileError(from, "is no whole snapshot: " + error->message);
    return {std::get<ClusterState>(std::move(read)), bytes_};
  }

 private:
  SnapshotReader reader_;
  std::uintmax_t bytes_ = 0;
};

Copy load(const Session& session, const fs::path& path) {
  std::ifstream file;
  if (path != kStandardStream) file.open(path, std::ios::binary);
  std::istream& in = path == kStandardStream ? session.in : file;
  if (!in) refuse(path);
  CopyReader reader;
  std::string piece(1 << 16, '\0');
  while (in.read(piece.data(), static_cast<std::streamsize>(piece.size())) || in.gcount() > 0)
    reader.feed({piece.data(), static_cast<std::size_t>(in.gcount())});
  if (in.bad()) refuse(path);
  return reader.finish(path);
}

std::string nodesOf(const ClusterState& state) {
  std::string all;
  for (const auto& entry : state.nodes) all += (all.empty() ? "" : ", ") + entry.value->spec.id;
  return all;
}

// A node of the copy's cluster that answers and takes part; empty when there is none.
std::string runningOf(const ClusterState& copy, const std::shared_ptr<const http::ClientAccess>& access) {
  using namespace std::chrono_literals;
  for (const auto& entry : copy.nodes) {
    const NodeSpec& node = entry.value->spec;
    try {
      const auto answer = clientFor(node.httpAddress, access, {500ms, 1s, 2s})->get("/v1/status");
      const auto status = Poco::JSON::Parser().parse(answer.body).extract<Object::Ptr>();
      const auto cluster = status->getObject("cluster");
      if (cluster.isNull() || status->has("problem")) continue;
      const ClusterId id(std::stoull(cluster->getValue<std::string>("id"), nullptr, 16));
      if (sameCluster(id, copy.facts->id)) return "node " + node.id + " at " + node.httpAddress;
    } catch (const std::exception&) {
      // nobody there, or somebody else
    }
  }
  return {};
}

Object factsOf(const Copy& copy, const fs::path& file) {
  const ClusterState& state = copy.state;
  Object facts(Poco::JSON_PRESERVE_KEY_ORDER);
  facts.set("file", file.string());
  facts.set("bytes", copy.bytes);
  facts.set("cluster", hex64(state.facts->id.value));
  facts.set("generation", generationOf(state.facts->id));
  facts.set("index", state.appliedIndex.value);
  facts.set("written", rfc3339(state.lastStamp));
  facts.set("hash", hex64(stateHash(state)));
  facts.set("nodes", nodesOf(state));
  facts.set("values", state.values.size());
  return facts;
}

}  // namespace

void snapshotSave(const Session& session, const Arguments& arguments) {
  Arguments files = arguments;
  const bool local = std::erase(files, "--local") > 0;
  if (files.size() != 1) throw UsageError("usage: clusterkit snapshot save FILE [--local]");
  const fs::path file = pathOf(files.front());
  const auto target = openSnapshotTarget(file, session.out);
  CopyReader reader;
  session.client.setTimeouts(kPatience);
  checked(session.client.download(local ? "/v1/snapshot?consistency=local" : "/v1/snapshot",
                                  [&](std::string_view piece) {
                                    reader.feed(piece);
                                    target->write(piece);
                                  }));
  const Copy copy = reader.finish(session.client.address());
  target->finish();
  // What is said must not get between the bytes.
  std::ostream& out = isStandardOutput(file) ? std::cerr : session.out;
  print({session.client, session.output, session.in, out}, factsOf(copy, file));
}

void snapshotInspect(const Session& session, const Arguments& arguments) {
  const fs::path file = pathOf(arguments.front());
  print(session, factsOf(load(session, file), file));
}

void snapshotRestore(const Session& session, const Arguments& words) {
  Arguments arguments = words;
  const bool forced = std::erase(arguments, "--force") > 0;
  const bool onlyShows = std::erase(arguments, "--dry-run") > 0;
  const LifeOptions options = takeLifeOptions(arguments);
  const auto isFlag = [](const std::string& word) { return word.starts_with("--"); };
  if (arguments.size() < 3 || arguments.size() > 5 ||
      std::any_of(arguments.begin() + 3, arguments.end(), isFlag))
    throw UsageError(
        "usage: clusterkit snapshot restore FILE FOLDER NODE [--dry-run] [--force] [--lock-wait TIME] "
        "[--keep-level] [STORE [CONSENSUS]]");
  const fs::path file = pathOf(arguments[0]);
  const Copy copy = load(session, file);
  const NodeRecord* node = copy.state.findNode(arguments[2]);
  if (node == nullptr)
    throw FileError(file,
                    "there is no node '" + arguments[2] + "' in it; its nodes are " + nodesOf(copy.state));
  if (const std::string runs = forced || onlyShows ? "" : runningOf(copy.state, session.client.access());
      !runs.empty())
    throw FileError(file,
                    runs +
                        " of this cluster still runs, and would be superseded by the restored one. A node "
                        "that lost its data joins with an empty folder; else stop all nodes first, or say "
                        "--force");
  const auto next = nextGeneration(copy.state.facts->id, random64());
  if (!next) throw FileError(file, "the cluster has had 65535 generations: found a new one");
  const RestoredNode restored{fs::absolute(arguments[1]),
                              arguments.size() > 3 ? arguments[3] : "sqlite",
                              arguments.size() > 4 ? arguments[4] : "raft",
                              {node->spec.member, *next, node->spec.boot, node->spec.id}};
  const NewLife life{*next, node->spec.member, {}, {}, std::chrono::system_clock::now(), options};
  const Copy restoredCopy{restoredState(copy.state, life), copy.bytes};
  Object facts = factsOf(restoredCopy, file);
  facts.set("folder", restored.dataDir.string());
  announce(session, differencesOf(copy.state, restoredCopy.state), facts);
  if (onlyShows)
    facts.set("dry_run", true);
  else
    createStore(restored, restoredCopy.state);
  print(session, facts);
}

}  // namespace clusterkit::cli
