// The daemon's use of jemalloc. A build without it has the allocator of the C library or of a sanitizer.
#pragma once

namespace clusterkit {

// Starts jemalloc's thread that returns free memory to the system. Without it that happens only during
// allocations, so an idle node would keep its peak. The thread sleeps while nothing is free. It does not
// survive fork(), so call this in the process that runs the node. What is free already, such as the buffers
// in which the plugins were checked, is returned at once. Throws std::system_error on failure.
#ifdef CLUSTERKIT_JEMALLOC
void startReturningFreeMemory();
#else
inline void startReturningFreeMemory() {}
#endif

}  // namespace clusterkit
