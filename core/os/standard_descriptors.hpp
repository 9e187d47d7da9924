// Protects a process whose standard streams are closed or blocked.
#pragma once

#include <string_view>

namespace clusterkit {

// Occupies those of the descriptors 0 to 2 that are closed. Otherwise a later file or socket would get such a
// number, and messages would be written into it. Using a stream that was closed still fails. Call this first
// in main().
void reserveStandardDescriptors();

// Writes a message of a process that is about to exit to standard error. If nobody reads that pipe or socket,
// it gives up after a second, so that the process still exits. It is async-signal-safe.
void writeFatalMessage(std::string_view text);

}  // namespace clusterkit
