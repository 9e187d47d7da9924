#include "cli/watching.hpp"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <sstream>
#include <string_view>
#include <thread>
#include <utility>

#include "cli/arguments/arguments.hpp"
#include "cli/output/printable.hpp"
#include "cli/output/words.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::chrono::seconds kWatchPause{1};

struct Rendering {
  std::string text, problem;  // `text` is a Printer's output, so it is already escaped.
};

Rendering renderOnce(const Terminal& terminal, bool isFirst, const std::function<void(Printer&)>& once) {
  std::ostringstream text;
  Printer printer(text, terminal);
  try {
    once(printer);
  } catch (const UsageError&) {
    throw;
  } catch (const std::exception& error) {
    if (isFirst && text.str().empty()) throw;
    return {text.str(), error.what()};
  }
  return {text.str(), {}};
}

// Cuts a line of a Printer, whose only escape sequences are colors, to this width.
std::string cutLine(std::string_view line, std::size_t columns) {
  std::string out;
  for (;;) {
    const std::string_view words = line.substr(0, line.find('\x1b'));
    if (columnsOf(words) > columns)
      return out + cutToColumns(words, columns) + (out.empty() ? "" : "\x1b[0m");
    if (words.size() == line.size()) return out.append(words);
    const std::size_t length = line.find('m', words.size()) + 1;
    out += line.substr(0, length);
    line.remove_prefix(length);
    columns -= columnsOf(words);
  }
}

// The frame sets no terminal mode, so Ctrl-C leaves nothing to restore.
std::string frameOf(const Rendering& rendering, const Terminal& terminal) {
  std::ostringstream whole;
  Printer printer(whole, terminal);
  const WallTime now = std::chrono::system_clock::now();
  printer.line({clockTimeOf(now, now) + "  every second; Ctrl-C stops", Tone::Faint});
  printer.line({rendering.problem, Tone::Bad});
  const std::size_t room = std::max<std::size_t>(terminal.rows, 5) - 3;  // The cursor needs a line too.
  const auto count = static_cast<std::size_t>(std::ranges::count(rendering.text, '\n'));
  std::size_t end = 0;
  for (std::size_t left = count > room ? room - 1 : count; left > 0; --left)
    end = rendering.text.find('\n', end) + 1;
  whole << rendering.text.substr(0, end);
  if (count > room) printer.line({"and " + counted(count - room + 1, "more line"), Tone::Faint});
  std::istringstream lines(whole.str());
  std::string frame = "\x1b[H";
  for (std::string line; std::getline(lines, line);)
    frame += cutLine(line, terminal.columns - 1) + "\x1b[K\n";
  return frame + "\x1b[J";
}

}  // namespace

void watch(Printer& out, bool inPlace, const std::function<void(Printer&)>& once) {
  Rendering before;
  for (bool isFirst = true;; isFirst = false) {
    // The window may be resized.
    const Terminal terminal = inPlace ? terminalAt(STDOUT_FILENO) : out.terminal();
    Rendering rendering = renderOnce(terminal, isFirst, once);
    if (inPlace) {
      out.exact() << (isFirst ? "\x1b[2J" : "") + frameOf(rendering, terminal);
    } else {
      if (!rendering.problem.empty() && rendering.problem != before.problem) say(rendering.problem);
      if (rendering.text != before.text) out.exact() << rendering.text;
    }
    out.flush();
    before = std::move(rendering);
    std::this_thread::sleep_for(kWatchPause);
  }
}

}  // namespace clusterkit::cli
