#include "config/sections/log_section.hpp"

#include "config/sections/keys.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<LogSettings> kLogKeys[] = {
    reloadable(choiceOption("level", "debug|info|warn|error", "info", "Minimum log level")),
    reloadable(choiceOption("format", "text|json", "text", "key=value text, or one JSON object per line")),
    into<&LogSettings::file>(
        reloadable(option("file", CK_TYPE_PATH, nullptr, "File to append to; standard error if not set"))),
};

}  // namespace

SectionSchema logSection() { return {"log", false, SectionOwner::Core, "Log lines.", rowsOf(kLogKeys)}; }

LogSettings readLog(const CheckedOptions& options) {
  auto log = readKeys(kLogKeys, options);
  const std::string& level = options.text("level");
  log.level = level == "debug"   ? LogLevel::Debug
              : level == "warn"  ? LogLevel::Warn
              : level == "error" ? LogLevel::Error
                                 : LogLevel::Info;
  log.format = options.text("format") == "json" ? LogFormat::Json : LogFormat::Text;
  return log;
}

}  // namespace clusterkit
