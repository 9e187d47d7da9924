#include "net/resolver.hpp"

#include <resolv.h>

#include <condition_variable>
#include <system_error>
#include <thread>

#include "os/fork.hpp"

namespace clusterkit::net {
namespace {

// Frees the thread's resolver state. glibc would free it at the thread's exit, under a process-wide mutex
// that no fork guard covers.
void releaseResolverOfThread() {
  if (_res.nscount == 0) return;
  ::res_nclose(&_res);
  _res.nscount = 0;
  _res.options = 0;
}

}  // namespace

struct Resolver::Question {
  std::mutex mutex;
  std::condition_variable changed;
  bool answered = false;
  std::vector<SocketAddress> addresses;
  std::string problem;

  void respond(const Address& address, const Lookup& lookup) noexcept {
    std::vector<SocketAddress> found;
    std::string failure = address.host + " has no IP address";
    const SlowForkGuard libcHasLocks;
    try {
      found = lookup(address);
    } catch (const std::exception& error) {
      failure = error.what();
    }
    releaseResolverOfThread();
    const std::lock_guard lock(mutex);
    answered = true;
    addresses = std::move(found);
    problem = std::move(failure);
    changed.notify_all();
  }
};

Resolver& Resolver::system() {
  const ForkGuard whileMade;
  // The resolver is never destroyed, because a lookup may be running when the process exits. A forked child
  // gets its own, because a lookup that was running at the fork never ends there.
  static const auto& one = *new PerProcess<Resolver>;
  return one.get();
}

std::vector<SocketAddress> Resolver::resolve(const Address& address, const Cancellation& cancellation) {
  if (isIpAddress(address.host)) return lookUp(address);
  const std::shared_ptr<Question> question = ask(address);
  std::unique_lock lock(question->mutex);
  while (!question->changed.wait_for(lock, kGlance, [&] { return question->answered; })) cancellation();
  if (question->addresses.empty()) throw LookupError(question->problem);
  std::vector<SocketAddress> found;
  for (const SocketAddress& one : question->addresses) found.push_back(one.withPort(address.port));
  return found;
}

std::shared_ptr<Resolver::Question> Resolver::ask(const Address& address) {
  const std::lock_guard lock(mutex_);
  std::erase_if(asked_, [](const auto& entry) { return entry.second.expired(); });
  std::weak_ptr<Question>& running = asked_[address.host];
  if (const auto question = running.lock()) {
    const std::lock_guard inner(question->mutex);
    if (!question->answered) return question;
  }
  auto question = std::make_shared<Question>();
  try {
    std::thread([question, address, lookup = lookup_] { question->respond(address, lookup); }).detach();
  } catch (const std::system_error& error) {  // the system has no thread left
    throw LookupError("cannot look up " + address.host + ": " + error.code().message());
  }
  running = question;
  return question;
}

}  // namespace clusterkit::net
