// What a user types into a terminal that does not show it.
#pragma once

namespace clusterkit::cli {

// While it lives, standard input has no echo, if it is a terminal. A signal that ends the process brings it back, too. One
// at a time.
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
