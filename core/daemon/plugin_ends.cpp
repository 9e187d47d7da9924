// The daemon interposes these functions of the C library to learn which plugin ends the process
// (host/instance/sudden_end.hpp). Plugins bind to these definitions when they are loaded.
#include <dlfcn.h>
#include <pthread.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <new>

#include "base/exit_code.hpp"
#include "host/instance/host_services.hpp"
#include "host/instance/sudden_end.hpp"
#include "os/standard_descriptors.hpp"

namespace clusterkit {
namespace {

template <class Function>
Function* ofLibrary(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

// Replaces a plugin's exit code, because a supervisor might take that code for an intended exit.
[[noreturn]] void endAtOnce(int code) {
  const CurrentPlugin at = currentPlugin();
  if (at.plugin != nullptr && !isForkedChild()) {
    code = kExitPlugin;
    if (noteSuddenEnd(at, "_exit()"))
      for (const char* part : {"clusterkitd: ended by _exit() in ", at.plugin, "\n"}) writeFatalMessage(part);
  }
  for (;;) ::syscall(SYS_exit_group, code);
}

struct SinkThread {
  const char* sink;
  void* (*run)(void*);
  void* argument;
};

void* runSinkThread(void* given) {
  const SinkThread thread = *static_cast<SinkThread*>(given);
  delete static_cast<SinkThread*>(given);
  useCrashStack();
  const OnPluginStack onStack(thread.sink, "a thread of its own");
  return thread.run(thread.argument);
}

}  // namespace
}  // namespace clusterkit

extern "C" {

[[gnu::visibility("default")]] void _exit(int code) { clusterkit::endAtOnce(code); }
[[gnu::visibility("default")]] void _Exit(int code) noexcept { clusterkit::endAtOnce(code); }
[[gnu::visibility("default")]] void quick_exit(int code) noexcept { clusterkit::endAtOnce(code); }

// The exit is noted before static destructors run, because these may crash other threads.
[[gnu::visibility("default")]] void exit(int code) noexcept {
  clusterkit::noteSuddenEnd(clusterkit::currentPlugin(), "exit()");
  clusterkit::ofLibrary<void(int)>("exit")(code);
  __builtin_unreachable();
}

// A thread that a sink starts belongs to this sink.
[[gnu::visibility("default")]] int pthread_create(pthread_t* thread, const pthread_attr_t* attributes,
                                                  void* (*run)(void*), void* argument) noexcept {
  using namespace clusterkit;
  static const auto create =
      ofLibrary<int(pthread_t*, const pthread_attr_t*, void* (*)(void*), void*)>("pthread_create");
  const char* plugin = currentPlugin().plugin;
  if (!HostServices::isLabelOfSink(plugin)) return create(thread, attributes, run, argument);
  auto* const start = new (std::nothrow) SinkThread{plugin, run, argument};
  const int error = start != nullptr ? create(thread, attributes, runSinkThread, start) : EAGAIN;
  if (error != 0) delete start;
  return error;
}
}
