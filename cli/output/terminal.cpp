#include "cli/output/terminal.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdlib>
#include <string_view>

namespace clusterkit::cli {

Terminal terminalAt(int descriptor) {
  if (::isatty(descriptor) != 1) return {};
  const char *const kind = std::getenv("TERM"), *const noColor = std::getenv("NO_COLOR");
  Terminal terminal{.present = true, .redraws = kind == nullptr || std::string_view(kind) != "dumb"};
  terminal.colors = terminal.redraws && (noColor == nullptr || *noColor == '\0');
  if (winsize size{}; ::ioctl(descriptor, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 && size.ws_row > 0) {
    terminal.columns = size.ws_col;
    terminal.rows = size.ws_row;
  }
  return terminal;
}

}  // namespace clusterkit::cli
