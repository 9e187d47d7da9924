#include "cli/kit/harness/lent_buffers.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <mutex>
#include <utility>

#include "cli/kit/harness/verdict.hpp"

namespace clusterkit::kit {
namespace {

struct Loan {
  const void* holder;
  std::string bytes;
};

// Loans are identified by number, because the heap would reuse an address.
std::mutex loansMutex;
std::map<std::uintptr_t, Loan> loans;
std::uintptr_t lastLoan = 0;

void dropLoan(ck_buf* buffer) noexcept {
  const std::lock_guard lock(loansMutex);
  const auto found = loans.find(reinterpret_cast<std::uintptr_t>(buffer->owner));
  if (found == loans.end()) return breach("the plugin dropped a buffer twice");
  found->second.bytes.assign(found->second.bytes.size(), '#');  // This exposes a late read.
  loans.erase(found);
}

}  // namespace

ck_buf lendBuffer(const void* holder, std::string bytes) {
  const std::lock_guard lock(loansMutex);
  const std::string& kept = loans.emplace(++lastLoan, Loan{holder, std::move(bytes)}).first->second.bytes;
  return {reinterpret_cast<const std::uint8_t*>(kept.data()), kept.size(), reinterpret_cast<void*>(lastLoan),
          dropLoan};
}

std::size_t buffersHeldBy(const void* holder) {
  const std::lock_guard lock(loansMutex);
  return static_cast<std::size_t>(
      std::ranges::count_if(loans, [&](const auto& loan) { return loan.second.holder == holder; }));
}

}  // namespace clusterkit::kit
