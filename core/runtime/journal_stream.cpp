#include "runtime/journal_stream.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>

namespace clusterkit {

bool leadsToJournal(int descriptor) {
  const char* const stream = std::getenv("JOURNAL_STREAM");
  struct stat there {};
  if (stream == nullptr || ::fstat(descriptor, &there) != 0) return false;
  return stream == std::to_string(there.st_dev) + ":" + std::to_string(there.st_ino);
}

std::string_view journalPriority(LogLevel level) {
  switch (level) {
    case LogLevel::Debug: return "<7>";
    case LogLevel::Info: return "<6>";
    case LogLevel::Warn: return "<4>";
    case LogLevel::Error: return "<3>";
  }
  return "<3>";
}

std::string_view markOnStderr(LogLevel level) {
  return leadsToJournal(STDERR_FILENO) ? journalPriority(level) : "";
}

}  // namespace clusterkit
