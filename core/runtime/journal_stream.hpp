// systemd's journal takes a line's priority from a prefix, such as `<3>` for an error (sd-daemon(3)). Only
// lines that go to the journal get the prefix, because any other reader would take it for text.
#pragma once

#include <string>
#include <string_view>

#include "runtime/log.hpp"

namespace clusterkit {

// Returns whether the descriptor is the stream that JOURNAL_STREAM names by device and inode.
bool leadsToJournal(int descriptor);

// Returns the prefix for the level, as a string literal.
std::string_view journalPriority(LogLevel level);

// Returns the prefix if standard error goes to the journal, and otherwise "". The result is a string literal.
std::string_view markOnStderr(LogLevel level);

}  // namespace clusterkit
