// Standard input, output and error of a process whose parent has closed some of them.
#pragma once

namespace clusterkit {

// Keeps their numbers from files and sockets that are opened later, into which messages and answers would be
// written. To read or write one that was closed fails as before. First thing in main().
void reserveStandardDescriptors();

}  // namespace clusterkit
