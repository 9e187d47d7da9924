#include "cli/common/hidden_input.hpp"

#include <signal.h>
#include <termios.h>
#include <unistd.h>

#include <array>

namespace clusterkit::cli {
namespace {

constexpr std::array<int, 4> kEndings = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
termios before;  // It is global for the signal handler.

void restoreAndEnd(int signal) {
  ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &before);
  ::signal(signal, SIG_DFL);
  ::raise(signal);
}

void onEndings(void (*handler)(int)) {
  for (const int signal : kEndings) ::signal(signal, handler);
}

}  // namespace

HiddenInput::HiddenInput() : isTerminal_(::tcgetattr(STDIN_FILENO, &before) == 0) {
  if (!isTerminal_) return;
  onEndings(restoreAndEnd);
  termios silent = before;
  silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
  silent.c_lflag |= ECHONL;  // The newline is still echoed.
  ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
}

HiddenInput::~HiddenInput() {
  if (!isTerminal_) return;
  ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &before);
  onEndings(SIG_DFL);
}

}  // namespace clusterkit::cli
