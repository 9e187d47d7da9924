#include "daemon/signals.hpp"

#include <unistd.h>

#include <string>

#include "base/exit_code.hpp"
#include "host/instance/current_plugin.hpp"
#include "os/standard_descriptors.hpp"
#include "runtime/journal_stream.hpp"

namespace clusterkit {

Signals::Signals(std::chrono::milliseconds patience) : patience_(patience) {
  sigemptyset(&set_);
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGUSR1, kFailed}) sigaddset(&set_, number);
  pthread_sigmask(SIG_BLOCK, &set_, nullptr);
  signal(SIGPIPE, SIG_IGN);
  // A parent that ignores it has handed that on, and then nobody learns how a child has ended.
  signal(SIGCHLD, SIG_DFL);
  thread_ = std::thread([this] { take(); });
}

Signals::~Signals() {
  {
    const std::lock_guard lock(mutex_);
    ended_ = true;
  }
  changed_.notify_all();
  pthread_kill(thread_.native_handle(), kFailed);
  thread_.join();
}

int Signals::next() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return !taken_.empty(); });
  const int number = taken_.front();
  taken_.pop_front();
  return number;
}

bool Signals::endIsWanted() {
  const std::lock_guard lock(mutex_);
  return !taken_.empty() && isEnd(taken_.back());
}

void Signals::fail() { kill(getpid(), kFailed); }

void Signals::wake() { kill(getpid(), SIGUSR1); }

void Signals::started(std::chrono::milliseconds more) {
  const std::lock_guard lock(mutex_);
  more_ = more;
  started_ = true;
}

std::chrono::milliseconds Signals::patience() {
  const std::lock_guard lock(mutex_);
  return patience_ + more_;
}

void Signals::take() {
  for (int number = SIGHUP; !isEnd(number);) {
    if (sigwait(&set_, &number) != 0) continue;
    const std::lock_guard lock(mutex_);
    if (ended_) return;
    taken_.push_back(number);
    changed_.notify_all();
  }
  insist();
}

void Signals::insist() {
  std::unique_lock lock(mutex_);
  if (changed_.wait_for(lock, patience_ + more_, [this] { return ended_; })) return;
  writeFatalMessage(std::string(markOnStderr(LogLevel::Error)) + "clusterkitd: ended by force, " +
                    (started_ ? "the stop" : "the start") + " takes too long\n");
  namePluginsUnderWay();
  _exit(started_ ? kExitPlugin : 0);
}

}  // namespace clusterkit
