#include "cli/local/stopped_store.hpp"

#include <mutex>
#include <sstream>
#include <utility>

#include "cluster/codec/snapshot.hpp"
#include "datadir/store_places.hpp"

namespace fs = std::filesystem;

namespace clusterkit::cli {

class StoppedStore::Warnings final : public Log {
 public:
  bool enabled(LogLevel level) const override { return level >= LogLevel::Warn; }
  void write(LogLevel, std::string_view event, Fields fields) override {
    std::ostringstream line;
    line << event;
    for (const LogField& field : fields) {
      if (field.key == "plugin") continue;
      line << " " << field.key << "=";
      std::visit([&](const auto& value) { line << value; }, field.value);
    }
    const std::lock_guard lock(mutex_);
    lines_.push_back(line.str());
  }
  std::vector<std::string> lines() const {
    const std::lock_guard lock(mutex_);
    return lines_;
  }

 private:
  mutable std::mutex mutex_;
  std::vector<std::string> lines_;
};

// What a plugin says names the folder that it was given; people know the node's.
template <class Call>
auto StoppedStore::told(Call call) {
  try {
    return call();
  } catch (const StoreFailure& failure) {
    throw StoreRefused(copy_->ofOriginal(failure.what()));
  }
}

StoppedStore::StoppedStore(StoppedNode& node) : warnings_(std::make_unique<Warnings>()) {
  const CheckedOptions options = makeCopy(node);
  store_ = told([&] { return std::make_unique<BlockingStore>(node.store(), options, *warnings_); });
  const FolderRecord& record = node.record();
  // A store finds nothing in the files of another one, either.
  const bool expectsData = record.member || record.store != kDefaultStore;
  if (expectsData && image().empty() && !value(std::string(kIdentityName)))
    throw StoreRefused("store " + record.store + " finds none of the node's data in " +
                       node.dataDir().string() + ". If it is lost, let the node join as a new member");
}

StoppedStore::~StoppedStore() = default;

CheckedOptions StoppedStore::makeCopy(StoppedNode& node) {
  const FolderRecord& record = node.record();
  ConfigSection section = node.storeSection();
  const CheckedOptions original = node.storeOptions(section, node.dataDir());
  try {
    copy_ = std::make_unique<DataCopy>(node.dataDir(), fs::temp_directory_path());
    copy_->fill([&](const std::string& name) {
      if (record.ownFolder) return name == ownFolderOf(record.store);
      return record.store == kDefaultStore ? name == "store" : name.find(".before-generation-") == name.npos;
    });
    copy_->redirect(section, original, DataCopy::Paths::Data);
    const fs::path home = homeOf(copy_->folder(), record);
    fs::create_directories(home);
    if (record.store == kDefaultStore) unbar(home / "store");  // of a change that was interrupted
    return node.storeOptions(section, home);
  } catch (const fs::filesystem_error& error) {
    throw StoreNotReadable("the store of " + node.dataDir().string() +
                           " cannot be copied: " + error.path1().string() + ": " + error.code().message() +
                           "; TMPDIR names another place for the copy");
  }
}

std::vector<std::string> StoppedStore::warnings() const {
  std::vector<std::string> lines = warnings_->lines();
  for (std::string& line : lines) line = copy_->ofOriginal(std::move(line));
  return lines;
}

std::optional<Identity> StoppedStore::identity() {
  return told([&] { return store_->identity(); });
}

std::optional<std::string> StoppedStore::value(const std::string& name) {
  return told([&] { return store_->value(name); });
}

std::optional<Snapshot> StoppedStore::snapshot() {
  if (!image().snapshot.index) return std::nullopt;
  return told([&] {
    Snapshot whole{image().snapshot, {}};
    for (SnapshotSource pieces = store_->snapshot(); const auto piece = pieces();) whole.bytes += *piece;
    return whole;
  });
}

std::vector<StoredEntry> StoppedStore::entries(LogIndex from) {
  return told([&] { return store_->entries(from); });
}

ClusterState stateOf(const Snapshot& snapshot) {
  auto read = readSnapshot(snapshot.bytes);
  if (auto* error = std::get_if<SnapshotError>(&read))
    throw StoreRefused("the snapshot at " + std::to_string(snapshot.meta.index.value) +
                       " cannot be read: " + error->message);
  return std::get<ClusterState>(std::move(read));
}

}  // namespace clusterkit::cli
