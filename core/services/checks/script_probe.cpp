// Checks that run a program: without a shell, in a session of its own, with nothing inherited. What is left of its processes
// when it ends, or when its time is up, is killed.
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>
#include <utility>

#include "base/lifetime.hpp"
#include "os/owned_descriptor.hpp"
#include "services/checks/probe.hpp"

namespace clusterkit {
namespace {

std::vector<char*> pointers(const std::vector<std::string>& texts) {
  std::vector<char*> out;
  for (const std::string& text : texts) out.push_back(const_cast<char*>(text.c_str()));
  out.push_back(nullptr);
  return out;
}

void require(int error, const char* what) {
  if (error != 0) throw std::system_error(error, std::generic_category(), what);
}

// What posix_spawn is told; freed with it.
class SpawnPlan {
 public:
  // The program writes both of its outputs to `output`, and has no input.
  explicit SpawnPlan(int output) {
    require(::posix_spawn_file_actions_init(&actions_), "posix_spawn");
    require(::posix_spawnattr_init(&attributes_), "posix_spawn");
    require(::posix_spawn_file_actions_addopen(&actions_, STDIN_FILENO, "/dev/null", O_RDONLY, 0),
            "posix_spawn");
    for (const int stream : {STDOUT_FILENO, STDERR_FILENO})
      require(::posix_spawn_file_actions_adddup2(&actions_, output, stream), "posix_spawn");
    require(::posix_spawn_file_actions_addclosefrom_np(&actions_, STDERR_FILENO + 1), "posix_spawn");
    sigset_t none, all;
    sigemptyset(&none);
    sigfillset(&all);
    require(::posix_spawnattr_setsigmask(&attributes_, &none), "posix_spawn");
    require(::posix_spawnattr_setsigdefault(&attributes_, &all), "posix_spawn");
    require(::posix_spawnattr_setflags(&attributes_,
                                       POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF),
            "posix_spawn");
  }
  ~SpawnPlan() {
    ::posix_spawn_file_actions_destroy(&actions_);
    ::posix_spawnattr_destroy(&attributes_);
  }
  SpawnPlan(const SpawnPlan&) = delete;
  SpawnPlan& operator=(const SpawnPlan&) = delete;

  pid_t spawn(const CheckSpec& check) const {
    std::vector<std::string> arguments = check.arguments;
    arguments.insert(arguments.begin(), check.target);
    const char* home = std::getenv("HOME");
    const std::vector<std::string> environment = {
        "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
        std::string("HOME=") + (home != nullptr ? home : "/"), "LANG=C.UTF-8",
        "CLUSTERKIT_CHECK=" + check.id};
    pid_t process = 0;
    require(::posix_spawn(&process, check.target.c_str(), &actions_, &attributes_, pointers(arguments).data(),
                          pointers(environment).data()),
            "cannot run it");
    return process;
  }

 private:
  posix_spawn_file_actions_t actions_;
  posix_spawnattr_t attributes_;
};

class ScriptProbe final : public CheckProbe {
 public:
  ScriptProbe(const ProbeTools& tools, const CheckSpec& check, Done done)
      : tools_(tools), check_(check), done_(std::move(done)) {
    tools_.loop.post([this, alive = lifetime_.watch()] {
      if (!alive.expired()) begin();
    });
  }
  ~ScriptProbe() override {
    if (timer_) tools_.loop.cancel(timer_);
    if (process_ != 0) reap();
    if (output_) tools_.sockets.unwatch(output_->get());
  }

 private:
  void begin() {
    try {
      start();
    } catch (const std::system_error& error) {
      end({CheckStatus::Critical, checkOutput(check_.target + ": " + error.what())});
    }
  }

  void start() {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) require(errno, "pipe");
    output_ = std::make_unique<OwnedDescriptor>(ends[0]);
    const OwnedDescriptor itsEnd(ends[1]);
    ::fcntl(ends[0], F_SETFL, O_NONBLOCK);
    process_ = SpawnPlan(itsEnd.get()).spawn(check_);
    // By its number: the C library's own declaration lacks C linkage in glibc 2.36.
    ended_ = std::make_unique<OwnedDescriptor>(static_cast<int>(::syscall(SYS_pidfd_open, process_, 0)));
    if (ended_->get() < 0) require(errno, "pidfd_open");
    tools_.sockets.watch(ended_->get(), SocketWatch::For::Reading, [this] { hasEnded(); });
    tools_.sockets.watch(output_->get(), SocketWatch::For::Reading, [this] { read(); });
    timer_ = tools_.loop.timerAfter(check_.timeout, [this] {
      timer_ = {};
      read();
      const auto limit = std::chrono::duration_cast<std::chrono::milliseconds>(check_.timeout).count();
      end({CheckStatus::Critical,
           checkOutput("still running after " + std::to_string(limit) + " ms: " + said_)});
    });
  }

  // What is more than a result can hold is read and dropped, so that the program can go on.
  void read() {
    char bytes[kMaxCheckOutput];
    const ssize_t size = ::read(output_->get(), bytes, sizeof bytes);
    if (size > 0)
      said_.append(bytes, std::min(static_cast<std::size_t>(size), kMaxCheckOutput - said_.size()));
    if (size == 0) tools_.sockets.unwatch(output_->get());
  }

  void hasEnded() {
    read();
    const siginfo_t info = reap();
    if (info.si_code == CLD_EXITED) {
      const CheckStatus meaning = info.si_status == 0   ? CheckStatus::Passing
                                  : info.si_status == 1 ? CheckStatus::Warning
                                                        : CheckStatus::Critical;
      return end(
          {meaning, checkOutput(said_.empty() ? "exit code " + std::to_string(info.si_status) : said_)});
    }
    const std::string how =
        info.si_pid == 0 ? "exit status lost" : "killed by signal " + std::to_string(info.si_status);
    end({CheckStatus::Critical, checkOutput(how + (said_.empty() ? "" : ": " + said_))});
  }

  // Nobody else can have the number of the group before its leader is waited for.
  siginfo_t reap() {
    if (ended_ && ended_->get() >= 0) tools_.sockets.unwatch(ended_->get());
    ::kill(-process_, SIGKILL);
    siginfo_t info{};
    if (::waitid(P_PID, static_cast<id_t>(process_), &info, WEXITED) != 0) info = {};
    process_ = 0;
    return info;
  }

  void end(CheckResult result) {
    if (process_ != 0) reap();
    const Done done = std::exchange(done_, nullptr);
    if (done) done(std::move(result));  // this probe may be gone now
  }

  const ProbeTools tools_;
  const CheckSpec check_;
  Done done_;
  pid_t process_ = 0;
  std::unique_ptr<OwnedDescriptor> output_, ended_;
  std::string said_;
  TimerId timer_;
  Lifetime lifetime_;
};

}  // namespace

std::unique_ptr<CheckProbe> startScriptProbe(const ProbeTools& tools, const CheckSpec& check,
                                             CheckProbe::Done done) {
  return std::make_unique<ScriptProbe>(tools, check, std::move(done));
}

}  // namespace clusterkit
