#include "datadir/store_faults.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace clusterkit {
namespace {

constexpr std::uint64_t kCheckedAtOnce = 1u << 20;

struct LogCheck {
  LogIndex next, last;
  std::uint64_t term, highestTerm;
  UniqueFunction<void(std::string)> done;
};

std::string faultIn(const Result<std::vector<StoredEntry>>& read, LogCheck& check) {
  const auto at = [&] { return "entry " + std::to_string(check.next.value) + " of its log"; };
  if (!read) return "it cannot read " + at() + ": " + read.failure().text;
  if (read.value().empty()) return "it has lost " + at();
  for (const StoredEntry& entry : read.value()) {
    if (entry.index != check.next) return "it has lost " + at();
    if (entry.term < check.term || entry.term > check.highestTerm)
      return at() + " has term " + std::to_string(entry.term) + ", which cannot have been written there";
    check.term = entry.term;
    check.next = LogIndex(check.next.value + 1);
  }
  return {};
}

void checkOn(StorePort& store, LogCheck check) {
  const LogIndex first = check.next, end(check.last.value + 1);
  store.readLog(first, end, kCheckedAtOnce,
                [&store, check = std::move(check)](const Result<std::vector<StoredEntry>>& read) mutable {
                  std::string fault = faultIn(read, check);
                  if (!fault.empty() || check.next > check.last) return check.done(std::move(fault));
                  checkOn(store, std::move(check));
                });
}

}  // namespace

std::string faultOf(const StoreImage& image) {
  if (!image.last && !image.snapshot.index) return {};
  if (image.term == 0) return "it holds a log, but has lost term and vote";
  const std::uint64_t logTerm =
      std::max(image.last ? image.lastTerm : 0, image.snapshot.index ? image.snapshot.term : 0);
  if (logTerm > image.term)
    return "its term " + std::to_string(image.term) + " is older than its log's " + std::to_string(logTerm);
  if (image.last && image.first.value > image.snapshot.index.value + 1)
    return "it has lost the entries from " + std::to_string(image.snapshot.index.value + 1) + " to " +
           std::to_string(image.first.value - 1) + ", or their snapshot";
  return {};
}

void findFault(StorePort& store, const StoreImage& image, UniqueFunction<void(std::string)> done) {
  if (std::string fault = faultOf(image); !fault.empty() || !image.last) return done(std::move(fault));
  checkOn(store, {image.first, image.last, 0, image.term, std::move(done)});
}

}  // namespace clusterkit
