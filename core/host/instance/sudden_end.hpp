// The process ends by a crash or by a call of exit(), and not by the return of main(). One listener learns which plugin
// the ending thread was in.
#pragma once

#include "host/instance/current_plugin.hpp"

namespace clusterkit {

// May run in a signal handler. `how` is one word: "SIGSEGV", "exit()".
using SuddenEndListener = void (*)(const CurrentPlugin& at, const char* how);

void listenForSuddenEnd(SuddenEndListener listener);

// Tells the listener of the first end only: later crashes may be its effects. Other threads wait until the listener has
// returned. True for the first call. Does nothing in a forked child. Async-signal-safe.
bool noteSuddenEnd(const CurrentPlugin& at, const char* how);

bool isForkedChild();  // async-signal-safe

}  // namespace clusterkit
