#include "host/ports/engine_status.hpp"

#include <clusterkit/consensus_engine.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstring>

#include "base/text.hpp"

namespace clusterkit {
namespace {

constexpr std::array<std::string_view, 12> kProblemWords = {"none",    "other",   "unreachable", "no_quorum",
                                                            "denied",  "full",    "nearly_full", "deleted",
                                                            "rewound", "foreign", "superseded",  "duplicate"};
static_assert(kProblemWords.size() == CK_PROBLEM_DUPLICATE + 1 &&
              static_cast<std::uint32_t>(EngineProblem::Duplicate) == CK_PROBLEM_DUPLICATE);

// The failover time is capped because deadlines are computed from it.
constexpr Duration kMaxFailover = std::chrono::hours(1);

std::string lineIn(const char* field, std::size_t capacity) {
  return oneLine(std::string_view(field, ::strnlen(field, capacity)));
}

}  // namespace

std::string_view wordOf(EngineProblem problem) { return kProblemWords.at(static_cast<std::size_t>(problem)); }

EngineStatus engineStatusOf(const ck_engine_status& raw, std::string_view fallbackName) {
  EngineStatus status;
  status.name = lineIn(raw.name, sizeof raw.name);
  if (status.name.empty()) status.name = fallbackName;
  status.quorumOutside = (raw.flags & CK_ENGINE_QUORUM_OUTSIDE) != 0;
  status.copies = raw.copies;
  status.maxCommand = raw.max_command;
  status.failover = Duration(std::min(raw.failover, static_cast<std::uint64_t>(kMaxFailover.count())));
  status.usedBytes = raw.used_bytes;
  status.quotaBytes = raw.quota_bytes;
  if ((raw.flags & CK_ENGINE_HOLDERS_KNOWN) != 0 && raw.holders_count <= raw.holders_capacity) {
    std::vector<MemberId>& holders = status.holders.emplace();
    for (std::uint64_t i = 0; i < raw.holders_count; ++i) holders.emplace_back(raw.holders_out[i]);
    std::sort(holders.begin(), holders.end());
  }
  if (raw.problem == CK_PROBLEM_NONE) return status;
  const bool known = raw.problem < kProblemWords.size();
  status.problem = known ? static_cast<EngineProblem>(raw.problem) : EngineProblem::Other;
  status.warning = (raw.flags & CK_ENGINE_WARNING) != 0;
  status.text = lineIn(raw.text, sizeof raw.text);
  if (status.text.empty())
    status.text = status.name + " has a problem: " + std::string(wordOf(status.problem));
  return status;
}

}  // namespace clusterkit
