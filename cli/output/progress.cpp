#include "cli/output/progress.hpp"

#include <algorithm>
#include <chrono>
#include <ostream>
#include <utility>

#include "cli/output/printable.hpp"
#include "cli/output/printer.hpp"
#include "cli/output/words.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::chrono::milliseconds kRedrawPause{100};
constexpr std::chrono::seconds kNewLinePause{5};  // This applies to a terminal that cannot redraw a line.
constexpr std::size_t kBarColumns = 20;

std::string barOf(std::uint64_t done, std::uint64_t total) {
  if (total == 0) return {};
  const std::size_t filled = std::min(done, total) * kBarColumns / total;
  return std::string("[").append(filled, '#').append(kBarColumns - filled, '.').append("] ");
}

}  // namespace

Progress::Progress()
    : wanted_(standardError().terminal().present), began_(std::chrono::steady_clock::now()) {}

void Progress::show(const std::string& text, std::uint64_t done, std::uint64_t total) {
  if (!wanted_) return;
  const MonotonicTime now = std::chrono::steady_clock::now();
  if (now < next_) return;
  Printer error = standardError();  // The window may have been resized.
  const bool lasts = now - began_ >= std::chrono::seconds(1);
  const std::string line =
      barOf(done, total) + text + (lasts ? " (" + durationInWords(now - began_) + ")" : "");
  drawn_ = error.terminal().redraws;
  next_ = now + (drawn_ ? kRedrawPause : kNewLinePause);
  if (drawn_)
    error.exact() << "\r" + cutToColumns(printable(line), error.terminal().columns - 1) + "\x1b[K";
  else
    error.line(line);
}

void Progress::clear() {
  if (!std::exchange(drawn_, false)) return;
  standardError().exact() << "\r\x1b[K";
  next_ = {};
}

}  // namespace clusterkit::cli
