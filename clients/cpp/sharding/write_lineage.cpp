#include "clients/cpp/sharding/write_lineage.hpp"

#include <charconv>

namespace clusterkit {
namespace {

constexpr char kRewriteSign = '@', kRetrySign = '+', kUpdateSign = '^';

// Reads the numbers of a writer such as "@12.5.rest", and returns the rest.
std::string readWriter(const std::string& writer, std::initializer_list<std::uint64_t*> numbers) {
  const char *at = writer.data(), *const end = at + writer.size();
  for (std::uint64_t* number : numbers)
    if (at != end) at = std::from_chars(at + 1, end, *number).ptr;  // This skips the sign or the dot.
  return at != end ? std::string(at + 1, end) : std::string();
}

struct UpdateSeries {
  std::uint64_t primarySince = 0;
  WriteAttempt base;
};

std::optional<UpdateSeries> updateSeriesOf(const WriteVersion& version) {
  if (!version.writer.starts_with(kUpdateSign)) return std::nullopt;
  UpdateSeries series;
  readWriter(version.writer, {&series.primarySince, &series.base.epoch, &series.base.number});
  return series;
}

}  // namespace

std::string rewriteOf(const WriteVersion& version) {
  return kRewriteSign + std::to_string(version.epoch) + "." + std::to_string(version.number) + "." +
         version.writer;
}

WriteVersion beforeRewrite(const WriteVersion& version) {
  if (!version.writer.starts_with(kRewriteSign)) return version;
  WriteVersion named;
  named.writer = readWriter(version.writer, {&named.epoch, &named.number});
  return named;
}

WriteVersion writtenAs(const std::optional<VersionedValue>& value) {
  if (!value) return {};
  return value->version.number == 0 ? beforeRewrite(value->version) : value->version;
}

WriteAttempt attemptOf(const std::optional<VersionedValue>& value) {
  const WriteVersion version = writtenAs(value);
  return {version.epoch, version.number};
}

std::string retrySince(Epoch first) { return kRetrySign + std::to_string(first.value); }

// protocol.md states both cases under "A new primary during a write".
bool mayHaveReplaced(const WriteVersion& written, const WriteVersion& earlier) {
  std::uint64_t firstEpoch = earlier.epoch;
  if (earlier.writer.starts_with(kRetrySign)) readWriter(earlier.writer, {&firstEpoch});
  // Between two attempts of the set, another primary may have updated the value of the first one. Such an
  // update has replaced the set, although its version is lower than that of the later attempt.
  const bool isUpdateSinceFirstAttempt = written.epoch > firstEpoch && updateSeriesOf(written);
  return written > earlier || isUpdateSinceFirstAttempt;
}

std::string updateOf(const std::optional<VersionedValue>& present, Epoch primarySince) {
  const auto series = updateSeriesOf(writtenAs(present));
  const WriteAttempt base =
      series && series->primarySince == primarySince.value ? series->base : attemptOf(present);
  return kUpdateSign + std::to_string(primarySince.value) + "." + std::to_string(base.epoch) + "." +
         std::to_string(base.number);
}

// The three cases are those of the table in protocol.md, "Updates". The settled value may be the last of a
// series of later updates, and then names the value that the series began with, its base. The update's own
// primary writes nothing else to the key meanwhile, so no attempt lies inside a series.
UpdateOutcome outcomeOfUpdate(const std::set<WriteAttempt>& attempts, const VersionedValue& settled) {
  const WriteAttempt last = attemptOf(settled);
  const auto series = updateSeriesOf(writtenAs(settled));
  const WriteAttempt base = series ? series->base : last;
  // The key has the update's value, or one that later updates have made of it.
  if (attempts.contains(last) || attempts.contains(base)) return UpdateOutcome::Applied;
  // The value derives from one before the first attempt, and its settled version beats all attempts.
  if (base < *attempts.begin()) return UpdateOutcome::NotApplied;
  // A later write has replaced the value, and does not show whether that was the update's.
  return UpdateOutcome::Unknown;
}

}  // namespace clusterkit
