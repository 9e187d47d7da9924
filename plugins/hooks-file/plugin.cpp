// The component "file": see README.md.
#include <clusterkit/sink.hpp>
#include <set>

#include "line_file.hpp"

namespace clusterkit::file {
namespace {

mode_t parseMode(const std::string& text) {
  const bool octal =
      text.size() >= 3 && text.size() <= 4 && text.find_first_not_of("01234567") == std::string::npos;
  const auto mode = static_cast<mode_t>(octal ? std::stoul(text, nullptr, 8) : 0);
  if ((mode & 0600u) != 0600u || mode > 0777u)
    throw Error(
        CK_INVALID,
        "mode = '" + text + "'; allowed: three octal digits that let the owner read and write, such as 0640");
  return mode;
}

// The next leader writes to another file, where it cannot recognize what its predecessor has written.
std::uint32_t batchSizeOf(const Config& config) {
  if (config.has("batch")) return static_cast<std::uint32_t>(config.num("batch"));
  return config.str(CK_SINK_SCOPE) == "leader" ? 1 : CK_SINK_MAX_BATCH;
}

class FileSink final : public BatchingSink {
 public:
  static constexpr const char* kDefaultMode = "0640";
  static constexpr ck_option options[] = {
      requiredOption("path", CK_TYPE_PATH, "The file to which each event is appended as a line of JSON"),
      option("mode", CK_TYPE_STRING, kDefaultMode, "Permissions of a file that the sink makes"),
      option("sync", CK_TYPE_BOOL, "true", "Acknowledge an event only when the disk has it"),
      option("batch", CK_TYPE_INT, nullptr, "Events per write; if not set 1000, or 1 with scope = leader", 1,
             CK_SINK_MAX_BATCH),
      endOfOptions};

  explicit FileSink(const Setup& setup)
      : path_(setup.config.str("path")),
        maxBatch_(batchSizeOf(setup.config)),
        file_(path_, parseMode(setup.config.str("mode").empty() ? kDefaultMode : setup.config.str("mode")),
              setup.config.flag("sync") ? LineFile::Sync::Yes : LineFile::Sync::No) {
    try {
      file_.check();
    } catch (const std::exception& fault) {
      throw Error(CK_INVALID, about(fault));
    }
  }

  Verdict deliver(const Event& event) override try {
    file_.append(std::string(event.json()) + '\n');
    return ack();
  } catch (const std::exception& fault) {
    return retry(about(fault));
  }

  std::uint32_t maxBatch() const noexcept override { return maxBatch_; }

  // After a crash, the host repeats the last batch. Its lines that are already in the file are left out.
  Verdict deliverBatch(SinkBatch& batch) override try {
    if (!hasReadTail_) {
      // The factor leaves space for the newlines, and for notices that were written after the batch.
      for (std::string& line :
           file_.lastLines(std::size_t{2} * CK_SINK_MAX_BATCH, std::size_t{2} * CK_SINK_MAX_BATCH_BYTES))
        tail_.insert(std::move(line));
      hasReadTail_ = true;
    }
    std::string lines;
    for (const Event& event : batch.events)
      if (!tail_.contains(event.json())) lines.append(event.json()) += '\n';
    file_.append(lines);
    if (!lines.empty()) tail_.clear();
    return ack();
  } catch (const std::exception& fault) {
    return retry(about(fault));
  }

 private:
  std::string about(const std::exception& fault) const { return "path = '" + path_ + "' " + fault.what(); }

  const std::string path_;
  const std::uint32_t maxBatch_;
  LineFile file_;
  bool hasReadTail_ = false;
  std::set<std::string, std::less<>> tail_;  // The file ended with these lines, until the first new one.
};

}  // namespace
}  // namespace clusterkit::file

using clusterkit::file::FileSink;
CK_SINK(FileSink, "file", CLUSTERKIT_VERSION, "Appends each event to a file, as a line of JSON");
