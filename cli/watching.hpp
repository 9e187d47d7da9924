// Implements `--watch`, which repeats a listing command every second.
#pragma once

#include <functional>

#include "cli/output/printer.hpp"

namespace clusterkit::cli {

// Runs `once` until the process is interrupted. With `inPlace`, it redraws the terminal; otherwise it prints
// the output again whenever that has changed. Errors of `once` are shown, and the watch continues. It throws
// only for invalid arguments, if the output cannot be written, or if the first run fails without printing
// anything.
[[noreturn]] void watch(Printer& out, bool inPlace, const std::function<void(Printer&)>& once);

}  // namespace clusterkit::cli
