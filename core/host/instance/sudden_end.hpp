// Reports that the process is ending by a crash or a call of exit(), and not by returning from main(). One
// listener learns which plugin the ending thread was running.
#pragma once

#include "host/instance/current_plugin.hpp"

namespace clusterkit {

// The listener may run in a signal handler, so it must be async-signal-safe. `how` is one word, such as
// "SIGSEGV" or "exit()".
using SuddenEndListener = void (*)(const CurrentPlugin& at, const char* how);

// Sets the only listener of the process, and replaces an earlier one. [any]
void listenForSuddenEnd(SuddenEndListener listener);

// Calls the listener and returns true, but only for the first call in the process: later crashes may be
// effects of the first. Later calls wait up to one second for the listener to return, and return false. In a
// forked child it does nothing and returns false. It is async-signal-safe.
bool noteSuddenEnd(const CurrentPlugin& at, const char* how);

bool isForkedChild();  // Returns true in a child that fork() or vfork() created. It is async-signal-safe.

}  // namespace clusterkit
