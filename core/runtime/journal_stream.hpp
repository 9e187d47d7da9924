// systemd's journal takes the priority of a line from its beginning, `<3>` for an error (sd-daemon(3)). Only for lines on a
// descriptor that leads there: anybody else would read the mark as text.
#pragma once

#include <string>
#include <string_view>

#include "runtime/log.hpp"

namespace clusterkit {

// Whether this descriptor is the stream that JOURNAL_STREAM names by device and inode.
bool leadsToJournal(int descriptor);

std::string_view journalPriority(LogLevel level);

// What a line on standard error begins with: the priority, or nothing. A literal.
std::string_view markOnStderr(LogLevel level);

}  // namespace clusterkit
