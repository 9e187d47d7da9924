// `clusterkit store wait PLUGIN [DIR]`: waits until the node serves with another storage plugin. A node has
// no API while it copies its data, so only its data directory shows the progress.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>

#include "base/units.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/waiting.hpp"
#include "cli/output/words.hpp"
#include "datadir/store_places.hpp"
#include "host/loader/plugin_spelling.hpp"

namespace clusterkit::cli {
namespace {

// Files are created and removed meanwhile, so anything that cannot be read is skipped.
std::uint64_t bytesBelow(const std::filesystem::path& directory) {
  std::uint64_t bytes = 0;
  std::error_code error, ofFile;
  for (std::filesystem::recursive_directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error))
    if (const auto size = at->file_size(ofFile); !ofFile) bytes += size;
  return bytes;
}

class ChangeInDirectory {
 public:
  ChangeInDirectory(std::filesystem::path directory, std::string wanted)
      : directory_(std::move(directory)), wanted_(std::move(wanted)) {}

  // Returns nothing if no copy is in progress. Throws CommandFailed if the node has abandoned one.
  std::optional<Pending> pollOnce() {
    const auto record = readRecord(directory_);
    if (!record)
      throw CommandFailed(1,
                          directory_.string() + " is not a node's data directory: it has no " + kRecordFile);
    const std::string id = wantedIdIn(*record);
    if (record->store == id) return std::nullopt;
    const std::string draft = ownFolderOf(id);
    const bool copies = std::ranges::find(record->leftovers, draft) != record->leftovers.end();
    const auto now = std::chrono::steady_clock::now();
    // A node that was just started again has not removed the last failure yet.
    if (!copies && record->failedStore == id) {
      if (copiedAt_ || now - calledAt_ > kRestartTime)
        throw CommandFailed(1, "the store was not changed: " + record->storeFailure);
      return Pending{"the last start has failed: " + record->storeFailure};
    }
    if (!copies && copiedAt_ && now - *copiedAt_ > kFreshStart)
      throw CommandFailed(1, "the store was not changed: " + directory_.string() + " keeps " + record->store +
                                 ", and the node's log says why");
    if (!copies) return std::nullopt;
    copiedAt_ = now;
    const auto place = placeOf(directory_, *record);
    const std::uint64_t done = bytesBelow(directory_ / draft),
                        old = place ? bytesBelow(directory_ / *place) : 0;
    return Pending{"has copied " + sizeInWords(done) + " of about " + sizeInWords(old), done, old};
  }

 private:
  // This command does not know the node's plugins, so only the record shows that "store-NAME" is an ID.
  std::string wantedIdIn(const FolderRecord& record) const {
    const bool isId = record.store == wanted_ || record.failedStore == wanted_ ||
                      std::ranges::count(record.leftovers, ownFolderOf(wanted_)) > 0;
    return isId ? wanted_ : withoutRolePrefix("store", wanted_);
  }

  // A starting node removes the copy of a crashed run before it begins its own. This allows for that gap.
  static constexpr std::chrono::seconds kFreshStart{5};
  static constexpr std::chrono::seconds kRestartTime{2};

  const std::filesystem::path directory_;
  const std::string wanted_;
  const MonotonicTime calledAt_ = std::chrono::steady_clock::now();
  std::optional<MonotonicTime> copiedAt_;
};

// Returns nothing once the node is ready with the wanted storage plugin.
std::optional<Pending> pendingAtNode(http::HttpClient& client, const std::string& wanted) try {
  const http::ClientAnswer status = client.get("/v1/status");
  if (status.status >= 500) return Pending{client.address() + " is not ready"};
  for (const JsonBody& plugin : answerIn(checked(status)).objects("plugins"))
    if (plugin.text("kind") == "store" && plugin.text("id") != wanted &&
        plugin.text("id") != withoutRolePrefix("store", wanted))
      return Pending{client.address() + " runs with the store " + cell(plugin, "id")};
  if (client.get("/ready").status == 200) return std::nullopt;
  return Pending{client.address() + " has the store " + wanted + ", and is not ready yet"};
} catch (const http::ClientError& error) {
  return Pending{error.what()};
}

}  // namespace

void storeWait(const Session& session, const Arguments& arguments) {
  const std::string& wanted = arguments.word(0);
  const Duration timeout = parseWait(arguments).value_or(kUsualWait);
  std::optional<ChangeInDirectory> directory;
  if (arguments.words().size() > 1) directory.emplace(arguments.word(1), wanted);
  const Waited waited = waitUntil(timeout, [&] {
    const auto copying = directory ? directory->pollOnce() : std::nullopt;
    return copying ? copying : pendingAtNode(session.client, wanted);
  });
  if (!waited.done)
    throw RequestRefused("the node does not serve with " + wanted + " after " + formatDuration(timeout) +
                         ": " + waited.last);
  JsonText json;
  if (session.output == Output::Json)
    session.out.json(json.beginObject().flag("ready", true).field("store", wanted).endObject().text());
  else
    session.out.line(session.client.address() + " is ready, with the store " + wanted);
}

}  // namespace clusterkit::cli
