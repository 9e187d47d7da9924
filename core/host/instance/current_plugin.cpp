#include "host/instance/current_plugin.hpp"

#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <memory>
#include <string>
#include <thread>

#include "host/instance/sudden_end.hpp"
#include "os/standard_descriptors.hpp"
#include "runtime/journal_stream.hpp"

namespace clusterkit {

namespace {

constinit thread_local CurrentPlugin current;

const char* errorMark = "";  // what a line begins with when the journal reads it

constexpr int crashSignals[] = {SIGSEGV, SIGABRT, SIGBUS, SIGILL, SIGFPE, SIGTRAP};

const char* nameOf(int signal) {
  switch (signal) {
    case SIGSEGV: return "SIGSEGV";
    case SIGABRT: return "SIGABRT";
    case SIGBUS: return "SIGBUS";
    case SIGILL: return "SIGILL";
    case SIGFPE: return "SIGFPE";
    case SIGTRAP: return "SIGTRAP";
    default: return "a signal";
  }
}

// Nothing here but what is safe in a signal handler: no allocation, no lock, no stdio.
class CrashLine {
 public:
  CrashLine() { add(errorMark); }
  void add(const char* text) {
    for (; *text != '\0' && used_ < sizeof bytes_; ++text) bytes_[used_++] = *text;
  }
  void write() const { writeFatalMessage({bytes_, used_}); }

 private:
  char bytes_[512];
  std::size_t used_ = 0;
};

void addPlace(CrashLine& line, const CurrentPlugin& at) {
  line.add("plugin ");
  line.add(at.plugin);
  line.add(" was in ");
  line.add(at.function != nullptr ? at.function : "an unnamed function");
}

void onQuestion(int) {
  if (current.plugin == nullptr) return;
  CrashLine line;
  line.add("clusterkit: at that moment ");
  addPlace(line, current);
  line.add("\n");
  line.write();
}

void onCrash(int signal, siginfo_t* info, void*) {
  const CurrentPlugin at = current;
  // A signal of another process, such as systemd's watchdog, hits any thread.
  const bool foreign = info->si_code <= 0 && info->si_pid != ::getpid();
  noteSuddenEnd(foreign ? CurrentPlugin() : at, nameOf(signal));
  CrashLine line;
  line.add("clusterkit: crashed by ");
  line.add(nameOf(signal));
  if (at.plugin != nullptr) {
    line.add(" while ");
    addPlace(line, at);
  } else {
    line.add(" outside of plugins");
  }
  line.add("\n");
  line.write();
  // The signal is blocked until the handler returns, then takes its course.
  ::signal(signal, SIG_DFL);
  ::raise(signal);
}

// Freed at the end of its thread.
class CrashStack {
 public:
  CrashStack() : memory_(new std::byte[size]) {
    stack_t stack{};
    stack.ss_sp = memory_.get();
    stack.ss_size = size;
    ::sigaltstack(&stack, nullptr);
  }
  ~CrashStack() {
    stack_t none{};
    none.ss_flags = SS_DISABLE;
    ::sigaltstack(&none, nullptr);
  }
  CrashStack(const CrashStack&) = delete;
  CrashStack& operator=(const CrashStack&) = delete;

 private:
  static constexpr std::size_t size = 64 * 1024;
  std::unique_ptr<std::byte[]> memory_;
};

}  // namespace

CurrentPlugin currentPlugin() { return current; }

OnPluginStack::OnPluginStack(const char* plugin, const char* function) : before_(current) {
  current = {plugin, function};
}

OnPluginStack::~OnPluginStack() { current = before_; }

void installCrashHandler() {
  errorMark = markOnStderr(LogLevel::Error).data();
  struct sigaction action {};
  action.sa_sigaction = onCrash;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  ::sigemptyset(&action.sa_mask);
  for (const int signal : crashSignals) ::sigaddset(&action.sa_mask, signal);
  for (const int signal : crashSignals) ::sigaction(signal, &action, nullptr);
}

// Which plugin a thread is in only the thread itself can tell.
void namePluginsUnderWay() {
  struct sigaction action {};
  action.sa_handler = onQuestion;
  ::sigemptyset(&action.sa_mask);
  ::sigaction(SIGUSR2, &action, nullptr);
  std::error_code ignored;
  for (const auto& thread : std::filesystem::directory_iterator("/proc/self/task", ignored))
    ::syscall(SYS_tgkill, ::getpid(), std::stoi(thread.path().filename()), SIGUSR2);
  std::this_thread::sleep_for(std::chrono::milliseconds(100));  // those that block signals never answer
}

void useCrashStack() { static thread_local CrashStack stack; }

}  // namespace clusterkit
