// How far a long command has got: one line on standard error, if that is a terminal. The line is gone when the object ends.
#pragma once

#include <clusterkit/types.hpp>
#include <cstdint>
#include <string>

namespace clusterkit::cli {

class Progress {
 public:
  Progress();
  ~Progress() { clear(); }
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  // Call it as often as you like. With a `total` the line has a bar.
  void show(const std::string& text, std::uint64_t done = 0, std::uint64_t total = 0);
  void clear();  // before something else is printed

 private:
  const bool wanted_;
  const MonotonicTime began_;
  MonotonicTime next_{};  // nothing is drawn before
  bool drawn_ = false;
};

}  // namespace clusterkit::cli
