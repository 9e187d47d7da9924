// What the responses of the engine say about the engine. Pure.
#pragma once

#include <clusterkit/consensus_engine.h>
#include <array>
#include <clusterkit/types.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "log/engine.hpp"

namespace clusterkit::etcd {

struct Problem {
  std::uint32_t code = CK_PROBLEM_OTHER;
  std::string text;
};

class Health {
 public:
  // A user may be allowed one of these and denied another.
  enum class Call : std::uint8_t { Read, Put, Delete, Grant, Renew };

  explicit Health(Duration lease) : lease_(lease) {}

  void note(Call call, const Response& response, MonotonicTime now);

  std::optional<MonotonicTime> contactAt() const { return contactAt_; }
  bool isFailing() const { return failingSince_.has_value(); }  // the last call had no answer
  // Why reads cannot succeed. An outage counts once it has lasted `patience`, or when there never was contact.
  std::optional<Problem> whyAway(MonotonicTime now, Duration timeout) const;
  std::optional<Problem> whyDenied(MonotonicTime now) const;
  std::optional<Problem> whyFull(MonotonicTime now) const;

 private:
  // It is forgotten unless it is repeated: nothing else tells that its cause is gone.
  struct Refusal {
    MonotonicTime until = MonotonicTime::min();
    std::string text;
  };

  Duration lease_;
  std::optional<MonotonicTime> contactAt_, failingSince_;
  Problem failure_;
  std::array<Refusal, 5> denied_;  // by Call
  Refusal full_;
};

}  // namespace clusterkit::etcd
