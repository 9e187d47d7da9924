// Hides what a user types at a terminal.
#pragma once

namespace clusterkit::cli {

// While a HiddenInput exists, standard input has no echo, if it is a terminal. The echo is also restored if
// SIGINT, SIGTERM, SIGHUP or SIGQUIT ends the process. Only one may exist at a time.
class HiddenInput {
 public:
  HiddenInput();
  ~HiddenInput();
  HiddenInput(const HiddenInput&) = delete;
  HiddenInput& operator=(const HiddenInput&) = delete;

  bool isTerminal() const { return isTerminal_; }

 private:
  const bool isTerminal_;
};

}  // namespace clusterkit::cli
