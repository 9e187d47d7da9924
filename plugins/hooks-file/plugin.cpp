// The component "file": see README.md.
#include <clusterkit/sink.hpp>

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

class FileSink final : public Sink {
 public:
  static constexpr ck_option options[] = {
      requiredOption("path", CK_TYPE_PATH, "The file to which each event is appended as a line of JSON"),
      option("mode", CK_TYPE_STRING, "0640", "Permissions of a file that the sink makes"),
      option("sync", CK_TYPE_BOOL, "true", "Acknowledge an event only when the disk has it"), endOfOptions};

  explicit FileSink(const Setup& setup)
      : path_(setup.config.str("path")),
        file_(path_, parseMode(setup.config.str("mode")),
              setup.config.flag("sync") ? LineFile::Sync::Yes : LineFile::Sync::No) {
    try {
      file_.check();
    } catch (const std::exception& fault) {
      throw Error(CK_INVALID, about(fault));
    }
  }

  Verdict deliver(const Event& event) override try {
    file_.append(event.json());
    return ack();
  } catch (const std::exception& fault) {
    return retry(about(fault));
  }

 private:
  std::string about(const std::exception& fault) const { return "path = '" + path_ + "' " + fault.what(); }

  const std::string path_;
  LineFile file_;
};

}  // namespace
}  // namespace clusterkit::file

using clusterkit::file::FileSink;
CK_SINK(FileSink, "file", CLUSTERKIT_VERSION, "Appends each event to a file, as a line of JSON");
