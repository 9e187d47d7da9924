#include "cli/kit/harness/verdict.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <mutex>
#include <new>
#include <set>
#include <system_error>

#include "base/text.hpp"

namespace clusterkit::kit {

struct VerdictBoard::Shared {
  std::atomic<bool> written{false};
  Outcome outcome = Outcome::Passed;
  std::array<char, 2048> reason{};
  std::atomic<std::size_t> breachCount{0};
  std::array<std::array<char, 2048>, 31> breaches{};
  std::array<char, 256> circumstance{};
  std::atomic<const char*> call{nullptr};  // a literal has the same address in parent and child
};

namespace {

VerdictBoard::Shared* board = nullptr;

template <std::size_t Size>
void keep(std::array<char, Size>& into, std::string_view text) {
  into[text.copy(into.data(), Size - 1)] = '\0';
}

std::string prefixOf(const VerdictBoard::Shared& shared) {
  return shared.circumstance[0] == '\0' ? "" : std::string(shared.circumstance.data()) + ": ";
}

}  // namespace

VerdictBoard::VerdictBoard() {
  void* memory = ::mmap(nullptr, sizeof(Shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) throw std::system_error(errno, std::generic_category(), "mmap");
  shared_ = new (memory) Shared;
}

VerdictBoard::~VerdictBoard() { ::munmap(shared_, sizeof(Shared)); }

void VerdictBoard::adopt() { board = shared_; }

Verdict VerdictBoard::verdict(const std::string& accident) const {
  std::vector<std::string> all;
  for (std::size_t i = 0; i < shared_->breachCount; ++i)
    all.push_back(oneLine(shared_->breaches.at(i).data()));
  const char* call = shared_->call;
  if (!shared_->written)
    all.push_back(
        oneLine(prefixOf(*shared_) + accident + (call != nullptr ? std::string(" in ") + call : "")));
  else if (shared_->outcome == Outcome::Failed)
    all.push_back(oneLine(prefixOf(*shared_) + shared_->reason.data()));
  if (all.empty()) return {shared_->outcome, oneLine(shared_->reason.data())};
  return {Outcome::Failed, all.front(), {all.begin() + 1, all.end()}};
}

void breach(std::string_view reason) {
  static std::mutex mutex;
  static std::set<std::string> recorded;
  const std::lock_guard lock(mutex);
  if (!recorded.emplace(reason).second) return;
  if (board->breachCount == board->breaches.size()) fail(reason);
  keep(board->breaches.at(board->breachCount), prefixOf(*board).append(reason));
  ++board->breachCount;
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
