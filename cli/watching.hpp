// `--watch`: a command that lists something runs every second.
#pragma once

#include <functional>

#include "cli/output/printer.hpp"

namespace clusterkit::cli {

// A terminal is drawn anew; anything else gets the output again when it has changed. Errors of `once` are shown, and it goes on.
// It throws only for wrong arguments, for an output that cannot be written, and if the first run has printed nothing and failed.
[[noreturn]] void watch(Printer& out, bool inPlace, const std::function<void(Printer&)>& once);

}  // namespace clusterkit::cli
