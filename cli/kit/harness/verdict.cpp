#include "cli/kit/harness/verdict.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <mutex>
#include <new>
#include <system_error>
#include <utility>

#include "base/text.hpp"

namespace clusterkit::kit {

struct VerdictBoard::Shared {
  // A case has a number from 1 at each level of nesting. Zeros fill the rest, so paths sort in running order.
  using CasePath = std::array<std::uint32_t, 4>;
  struct Breach {
    std::array<char, 256> circumstance;
    std::array<char, 2048> reason;
  };

  // These describe the current child.
  std::atomic<bool> written{false};
  Outcome outcome = Outcome::Passed;
  std::array<char, 2048> reason{};
  std::array<char, 256> circumstance{};
  std::atomic<const char*> call{nullptr};  // a literal has the same address in parent and child
  CasePath runningCase{};
  // Until the child has passed failedCase, it repeats what an earlier child has already judged.
  CasePath failedCase{};
  std::atomic<bool> repeating{false};

  std::atomic<std::size_t> breachCount{0};
  std::array<Breach, 32> breaches{};
  std::uint64_t repeated = 0, unlisted = 0;
  bool blocks = false;
};

namespace {

VerdictBoard::Shared* board = nullptr;

template <std::size_t Size>
void keep(std::array<char, Size>& into, std::string_view text) {
  into[text.copy(into.data(), Size - 1)] = '\0';
}

void record(VerdictBoard::Shared& shared, std::string_view reason) {
  VerdictBoard::Shared::Breach found{shared.circumstance, {}};
  keep(found.reason, reason);
  const auto listed = shared.breaches.begin() + static_cast<std::ptrdiff_t>(shared.breachCount.load());
  if (std::any_of(shared.breaches.begin(), listed,
                  [&](const auto& one) { return one.reason == found.reason; })) {
    if (!shared.repeating) ++shared.repeated;
  } else if (listed == shared.breaches.end()) {
    if (!shared.repeating) ++shared.unlisted;
  } else {
    *listed = found;
    ++shared.breachCount;
  }
}

}  // namespace

VerdictBoard::VerdictBoard() {
  void* memory = ::mmap(nullptr, sizeof(Shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) throw std::system_error(errno, std::generic_category(), "mmap");
  shared_ = new (memory) Shared;
}

VerdictBoard::~VerdictBoard() { ::munmap(shared_, sizeof(Shared)); }

void VerdictBoard::adopt() { board = shared_; }

bool VerdictBoard::childEnded(const std::string& abnormalEnd) {
  Shared& shared = *shared_;
  const Shared::CasePath failed = std::exchange(shared.runningCase, {});
  shared.repeating = false;
  const char* call = shared.call.exchange(nullptr);
  if (!shared.written.exchange(false)) {
    shared.outcome = Outcome::Failed;
    keep(shared.reason, abnormalEnd + (call != nullptr ? std::string(" in ") + call : ""));
  }
  if (shared.outcome != Outcome::Failed) return false;
  record(shared, shared.reason.data());
  shared.circumstance = {};
  shared.failedCase = failed;
  shared.repeating = failed != Shared::CasePath{};
  return shared.repeating;
}

Verdict VerdictBoard::verdict() const {
  std::vector<std::string> all;
  for (std::size_t i = 0; i < shared_->breachCount; ++i) {
    const std::string circumstance = shared_->breaches.at(i).circumstance.data();
    all.push_back(
        oneLine((circumstance.empty() ? "" : circumstance + ": ") + shared_->breaches.at(i).reason.data()));
  }
  const std::string last = oneLine(shared_->reason.data());
  if (all.empty()) return {shared_->outcome, last};
  return {Outcome::Failed,   all.front(),       {all.begin() + 1, all.end()},
          shared_->repeated, shared_->unlisted, shared_->outcome == Outcome::Unusable ? last : "",
          shared_->blocks};
}

void breach(std::string_view reason) {
  static std::mutex mutex;
  const std::lock_guard lock(mutex);
  record(*board, reason);
}

bool runCase(const std::function<void()>& body) {
  static VerdictBoard::Shared::CasePath path{};
  static std::size_t depth = 0;
  ++path.at(depth);
  const auto below = path.begin() + static_cast<std::ptrdiff_t>(depth) + 1;
  std::fill(below, path.end(), 0);
  if (path >= board->failedCase) board->repeating = false;
  const bool enclosesFailed =
      path != board->failedCase && std::equal(path.begin(), below, board->failedCase.begin());
  if (path <= board->failedCase && !enclosesFailed) return false;
  const auto outer = std::exchange(board->runningCase, path);
  ++depth;
  body();
  --depth;
  board->runningCase = outer;
  return true;
}

void conclude(Outcome outcome, std::string_view reason) {
  static std::atomic<bool> taken{false};
  if (taken.exchange(true))
    for (;;) ::pause();   // the other thread ends the process
  if (!board->written) {  // else a child of this process was first
    board->outcome = outcome;
    keep(board->reason, reason);
    board->written = true;
  }
  ::_exit(0);
}

void failAndBlock(std::string_view reason) {
  board->blocks = true;
  fail(reason);
}

std::string statusName(ck_status status) {
  static constexpr std::array names{"OK",          "AGAIN",       "RETRY",    "INVALID", "NOT_FOUND",
                                    "CONFLICT",    "UNSUPPORTED", "DENIED",   "TIMEOUT", "CANCELLED",
                                    "UNAVAILABLE", "NO_SPACE",    "IO",       "CORRUPT", "STALE",
                                    "NOT_LEADER",  "UNKNOWN",     "INTERNAL", "FATAL"};
  static_assert(names.size() == CK_FATAL + 1);
  if (status < CK_OK || status > CK_FATAL) return "the unknown status " + std::to_string(status);
  return std::string("CK_") + names[static_cast<std::size_t>(status)];
}

void checkStatus(ck_status got, ck_status expected, std::string_view call) {
  if (got != expected)
    breach(std::string(call) + " returned " + statusName(got) + ", expected " + statusName(expected));
}

void expectStatus(ck_status got, ck_status expected, std::string_view call) {
  if (got != expected)
    fail(std::string(call) + " returned " + statusName(got) + ", expected " + statusName(expected));
}

std::string messageOf(const ck_error& error) {
  const std::size_t length = ::strnlen(error.msg, sizeof error.msg);
  if (length == sizeof error.msg) breach("the msg of a ck_error is not zero-terminated");
  return {error.msg, length};
}

Circumstance::Circumstance(std::string_view text) { keep(board->circumstance, text); }
Circumstance::~Circumstance() { board->circumstance[0] = '\0'; }

InCall::InCall(const char* name) : before_(board->call.exchange(name, std::memory_order_relaxed)) {}
InCall::~InCall() { board->call.store(before_, std::memory_order_relaxed); }

}  // namespace clusterkit::kit
