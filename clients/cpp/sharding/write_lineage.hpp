// Pure functions that record in WriteVersion::writer where a value comes from, and read that back. They let
// stores decide what became of a write whose primary has changed. protocol.md describes the texts.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "clusterkit/sharded_store.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

// WriteAttempt identifies one attempt of a primary to write a key. A missing key has the attempt {0, 0}.
struct WriteAttempt {
  std::uint64_t epoch = 0, number = 0;

  friend auto operator<=>(const WriteAttempt&, const WriteAttempt&) = default;
};

// Returns the writer of a value that had `version`, and is written a second time.
std::string rewriteOf(const WriteVersion& version);
// Returns the version that a rewrite names, or else `version` itself.
WriteVersion beforeRewrite(const WriteVersion& version);
// Returns the value's version, ignoring rewrites for reads. These have the number 0, and do not make a value
// newer.
WriteVersion writtenAs(const std::optional<VersionedValue>& value);
WriteAttempt attemptOf(const std::optional<VersionedValue>& value);

// Returns the writer of a later attempt of a set that began in the epoch `first`.
std::string retrySince(Epoch first);
// Returns whether `written` may have replaced the set that had the version `earlier`, so that this set must
// not be written again.
bool mayHaveReplaced(const WriteVersion& written, const WriteVersion& earlier);

// Returns the writer of an update of `present` by the store that has been the primary since the epoch
// `primarySince`. It names the value that the primary's unbroken series of updates began with.
std::string updateOf(const std::optional<VersionedValue>& present, Epoch primarySince);

enum class UpdateOutcome : std::uint8_t { Applied, NotApplied, Unknown };
// Decides what became of an update. `attempts` must not be empty, and all owners must have stored `settled`
// in a later epoch than that of any attempt.
UpdateOutcome outcomeOfUpdate(const std::set<WriteAttempt>& attempts, const VersionedValue& settled);

}  // namespace clusterkit
