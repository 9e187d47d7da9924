// The section [log].
#pragma once

#include <filesystem>
#include <optional>

#include "config/sections/section_schema.hpp"
#include "runtime/line_log.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

struct LogSettings {
  LogLevel level = LogLevel::Info;
  LogFormat format = LogFormat::Text;
  // If this is unset, the log goes to standard error.
  std::optional<std::filesystem::path> file;
};

SectionSchema logSection();
LogSettings readLog(const CheckedOptions& options);

}  // namespace clusterkit
