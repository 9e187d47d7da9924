#include "cli/run/group_witness.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/run/process_title.hpp"

namespace clusterkit::cli {
namespace {

constexpr int kWitnessTimeoutMillis = 1000;
constexpr const char* kWitnessName = "ck-witness";

// A request to the witness, and with `seen` its response.
struct SignalQuery {
  std::uint32_t number;
  int signal;
  pid_t sender;
  int seen;
};

// Runs in the witness. Linux signals the newest member of a group first, so the witness has a signal before
// its parent asks.
[[noreturn]] void runWitness(int socket, const ProcessTitle& title) {
  // A `pkill -f` for the parent must not match the witness: the signal would be taken for one to the group,
  // and be lost.
  title.set(kWitnessName);
  ::dup2(socket, STDIN_FILENO);
  ::closefrom(STDIN_FILENO + 1);
  for (SignalQuery query{}; ::read(STDIN_FILENO, &query, sizeof query) == sizeof query;) {
    sigset_t one;
    sigemptyset(&one);
    sigaddset(&one, query.signal);
    siginfo_t info{};
    const timespec atOnce{};
    query.seen = ::sigtimedwait(&one, &info, &atOnce) == query.signal && info.si_pid == query.sender;
    ::send(STDIN_FILENO, &query, sizeof query, MSG_NOSIGNAL);
  }
  ::_exit(0);
}

}  // namespace

GroupWitness::GroupWitness() {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) return;
  socket_ = OwnedDescriptor(ends[0]);
  const OwnedDescriptor theirs(ends[1]);
  const ProcessTitle title;
  process_ = ::fork();
  if (process_ == 0) runWitness(theirs.get(), title);
}

// The witness may have been killed, and then another part of this process has already waited for it.
GroupWitness::~GroupWitness() {
  if (process_ <= 0 || ::waitpid(process_, nullptr, WNOHANG) != 0) return;
  ::kill(process_, SIGKILL);
  ::waitpid(process_, nullptr, 0);
}

bool GroupWitness::sawToo(int signal, pid_t sender) {
  SignalQuery query{++requests_, signal, sender, 0};
  if (::send(socket_.get(), &query, sizeof query, MSG_NOSIGNAL | MSG_DONTWAIT) != sizeof query) return false;
  pollfd response{socket_.get(), POLLIN, 0};
  while (::poll(&response, 1, kWitnessTimeoutMillis) == 1 &&
         ::read(socket_.get(), &query, sizeof query) == sizeof query)
    if (query.number == requests_) return query.seen != 0;
  return false;
}

}  // namespace clusterkit::cli
