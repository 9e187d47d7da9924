// The progress line of a long command.
#pragma once

#include <clusterkit/types.hpp>
#include <cstdint>
#include <string>

namespace clusterkit::cli {

// Progress draws one line on standard error, if that is a terminal. The destructor erases the line.
class Progress {
 public:
  Progress();
  ~Progress() { clear(); }
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  // Updates the line; it limits its own rate, so call it as often as you like. With a `total`, the line has a
  // bar.
  void show(const std::string& text, std::uint64_t done = 0, std::uint64_t total = 0);
  void clear();  // Erases the line. Call it before printing anything else.

 private:
  const bool wanted_;
  const MonotonicTime began_;
  MonotonicTime next_{};  // Nothing is drawn before this time.
  bool drawn_ = false;
};

}  // namespace clusterkit::cli
