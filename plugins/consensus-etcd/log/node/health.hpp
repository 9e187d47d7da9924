// Derives the engine's health from its responses.
#pragma once

#include <clusterkit/consensus_engine.h>
#include <array>
#include <clusterkit/types.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "log/engine.hpp"

namespace clusterkit::etcd {

// A problem for the operator: a CK_PROBLEM_* code and one line of text.
struct Problem {
  std::uint32_t code = CK_PROBLEM_OTHER;
  std::string text;
};

// Does no I/O and reads no clock. For one thread at a time.
class Health {
 public:
  // The kinds of calls. An etcd user may have the permission for one and lack it for another.
  enum class Call : std::uint8_t { Read, Put, Delete, Grant, Renew };

  explicit Health(Duration lease) : lease_(lease) {}

  void note(Call call, const Response& response, MonotonicTime now);

  // Returns the time of the last response that was neither a failure nor a denial, or nothing before the
  // first.
  std::optional<MonotonicTime> contactAt() const { return contactAt_; }
  // Returns whether the last call ended as NotDone or Unknown.
  bool isFailing() const { return failingSince_.has_value(); }
  // Returns why reads cannot succeed, if so. An outage counts after it has lasted for `timeout`, or at once
  // if the engine has never been reached.
  std::optional<Problem> whyAway(MonotonicTime now, Duration timeout) const;
  // Returns a denial of any kind of call within the last half lease, unless that kind has succeeded since.
  std::optional<Problem> whyDenied(MonotonicTime now) const;
  // Returns a refusal for lack of space within the last half lease, unless a put or grant has succeeded
  // since.
  std::optional<Problem> whyFull(MonotonicTime now) const;

 private:
  // A refusal expires unless it is repeated, because there may be no other sign that its cause is gone.
  struct Refusal {
    MonotonicTime until = MonotonicTime::min();
    std::string text;
  };

  Duration lease_;
  std::optional<MonotonicTime> contactAt_, failingSince_;
  Problem failure_;
  std::array<Refusal, 5> denied_;  // Indexed by Call.
  Refusal full_;
};

}  // namespace clusterkit::etcd
