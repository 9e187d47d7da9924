// Standard input, output and error of a process whose parent has closed some of them.
#pragma once

#include <string_view>

namespace clusterkit {

// Keeps their numbers from files and sockets that are opened later, into which messages and answers would be
// written. To read or write one that was closed fails as before. First thing in main().
void reserveStandardDescriptors();

// Writes a message of a process that is about to exit to standard error. If nobody reads that pipe or socket, it gives up
// after a second, so that the process still exits. It is async-signal-safe.
void writeFatalMessage(std::string_view text);

}  // namespace clusterkit
