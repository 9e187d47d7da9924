// The log of an embedded node.
#pragma once

#include <clusterkit/node.hpp>
#include <memory>

#include "config/settings.hpp"
#include "runtime/line_log.hpp"

namespace clusterkit {

// ProgramLog writes to NodeOptions::log if that is set, and otherwise where the settings say. Any thread may
// use it.
class ProgramLog {
 public:
  // Throws NodeError if both a function and a file are given, and std::system_error if the file cannot be
  // opened.
  ProgramLog(const LogSettings& settings, const NodeOptions& options);
  // Flushes, and waits for a call of the program's function that still runs. No call follows.
  ~ProgramLog();
  ProgramLog(const ProgramLog&) = delete;
  ProgramLog& operator=(const ProgramLog&) = delete;

  LineLog& lines() { return lines_; }

 private:
  struct Receiver;
  LogOutput outputFor(const LogSettings& settings, const NodeOptions& options) const;

  const std::shared_ptr<Receiver> receiver_;  // The log's thread shares it, and may outlive this object.
  LineLog lines_;
};

}  // namespace clusterkit
