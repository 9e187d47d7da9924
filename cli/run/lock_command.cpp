// `clusterkit lock`: runs a command while it holds a lock.
#include <signal.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <clusterkit/lock.hpp>
#include <memory>
#include <mutex>
#include <utility>

#include "base/units.hpp"
#include "cli/run/child_process.hpp"
#include "cli/run/run_options.hpp"
#include "cli/run/session_options.hpp"
#include "cli/run/stop_signals.hpp"
#include "os/alarm.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {
namespace {

constexpr int kNotAcquired = 124;  // `timeout` exits with the same code.

struct LockRequest {
  std::string key;
  Duration ttl, wait;
};

LockRequest parseLockRequest(const Arguments& arguments) {
  return {arguments.word(0), parseSessionTtl(arguments), parseTime(arguments, "--wait", Duration::max())};
}

// A signal must not simply end the process, because the cluster may grant the lock at the same moment. Only
// the lock's destructor waits until that is settled. A later signal stays pending, and goes to the command.
bool acquireUnlessSignaled(std::unique_ptr<Lock>& lock, Duration wait) {
  std::mutex mutex;  // The mutex keeps stop() apart from the destructor.
  const StopSignalWatch signals([&] {
    const std::lock_guard guard(mutex);
    if (lock) lock->stop();
  });
  const bool acquired = lock->acquire(wait);
  signals.endIfSignaled([&] {
    std::unique_lock guard(mutex);
    const std::unique_ptr<Lock> ending = std::move(lock);
    guard.unlock();
  });
  return acquired;
}

// Returns when the command must be killed: shortly before another program may acquire the lock.
MonotonicTime lastMoment(const Lock& held, const LockRequest& request) {
  // This converts from the steady clock to CLOCK_BOOTTIME. In this order, a suspend between two of these
  // lines makes the result earlier.
  const MonotonicTime boot = bootNow();
  const MonotonicTime steady = std::chrono::steady_clock::now();
  return boot + (held.heldUntil() - steady) - request.ttl / 15;
}

// Returns the command's exit code, or nothing if the lock is lost. The descriptor `lost` reports a loss at
// once.
std::optional<int> waitWhileHeld(ChildProcess& command, const Lock& held, const LockRequest& request,
                                 int lost) {
  do {
    if (const auto code = command.wait(std::chrono::steady_clock::now() + request.ttl / 10, lost))
      return code;
    command.killAt(lastMoment(held, request));
  } while (held.held());
  return std::nullopt;
}

// The signal is sent before the message, because writing to standard error may block.
int endWithoutLock(ChildProcess& command, const Lock& held, const LockRequest& request) {
  command.signal(SIGTERM);
  say("the lock '" + request.key + "' is lost; the command has to end");
  if (const auto error = held.lastError()) say(std::string("it was not renewed: ") + error->what());
  return *command.wait(MonotonicTime::max());
}

// Returns false if the lock had already been lost.
bool releaseAfterCommand(Lock& held, const LockRequest& request) {
  try {
    return held.release();
  } catch (const ClientError& error) {
    say("others can have the lock '" + request.key + "' in " + formatDuration(2 * request.ttl) + ": " +
        error.what());
    return true;
  }
}

}  // namespace

void lock(const Session& session, const Arguments& arguments) {
  const LockRequest request = parseLockRequest(arguments);
  const OwnedDescriptor lost(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  LockOptions options{.ttl = request.ttl, .name = holderName()};
  options.onLost = [&lost] { ::eventfd_write(lost.get(), 1); };
  options.onOutage = [&request](const ClientError& error) {
    say("still waiting for the lock '" + request.key + "': " + error.what());
  };
  const KnownNodes nodes = nodesOf(session);
  auto wanted = std::make_unique<Lock>(nodes.addresses, request.key, std::move(options),
                                       optionsOf(session.client.access().get(), nodes));
  if (!acquireUnlessSignaled(wanted, request.wait))
    throw CommandFailed(kNotAcquired,
                        "the lock '" + request.key + "' is held by somebody else, or was until a moment ago");
  Lock& held = *wanted;
  ChildProcess command(arguments.values("--"), "CLUSTERKIT_LOCK_INDEX=" + std::to_string(held.index().value),
                       lastMoment(held, request));
  const auto code = waitWhileHeld(command, held, request, lost.get());
  if (!code) throw CommandFailed(std::max(1, endWithoutLock(command, held, request)), "");
  const bool kept = releaseAfterCommand(held, request);
  command.shareInterrupt(*code);
  if (kept) throw CommandFailed(*code, "");
  throw CommandFailed(std::max(1, *code), "the lock '" + request.key + "' was lost while the command ran");
}

}  // namespace clusterkit::cli
