// The C++ SDK for a consensus plugin that uses an external engine. The contract is in consensus_engine.h. Add
// these members to the class that is passed to CK_CONSENSUS:
//
//   EngineReport engineReport() const;
//   static const void* extension(const char* wanted) { return sdk::engineTable<MyConsensus>(wanted); }
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "consensus_engine.h"
#include "plugin.hpp"

namespace clusterkit {

// The engine's status. ck_engine_status documents the fields.
struct EngineReport {
  std::string name;
  bool quorumOutside = true;
  std::uint64_t maxCommand = 0;
  std::chrono::nanoseconds failover{};
  std::uint32_t copies = 0;
  std::uint64_t usedBytes = 0, quotaBytes = 0;
  std::optional<std::vector<std::uint64_t>> holders;  // the lease holders; nullopt if unknown
  std::uint32_t problem = CK_PROBLEM_NONE;
  bool warning = false;  // CK_PROBLEM_NEARLY_FULL is a warning even if this is false
  std::string text;
};

// Describes this run of the node. ck_local_run documents the fields.
struct LocalRun {
  std::uint64_t boot = 0, previousBoot = 0;
  bool restored = false, rehearsal = false;
};

// Returns the description of this run. It may be called from start() onward. Throws Error with CK_UNSUPPORTED
// if the host is too old, because such a host would require a majority of the nodes. [loop]
inline LocalRun localRunOf(const Host& host) {
  const auto* table = host.iface<ck_consensus_engine_host_1>(CK_CONSENSUS_ENGINE_HOST);
  ck_local_run run{};
  run.size = sizeof run;
  if (table == nullptr || table->local_run(host.raw()->cx, &run) != CK_OK)
    throw Error(CK_UNSUPPORTED, "this version of ClusterKit cannot run on an outside engine: upgrade it");
  return {run.boot, run.previous_boot, (run.flags & CK_RUN_RESTORED) != 0,
          (run.flags & CK_RUN_REHEARSAL) != 0};
}

namespace sdk {

// Copies `text` with a terminating zero, truncated at a UTF-8 boundary if needed. `capacity` must not be 0.
inline void copyText(std::string_view text, char* out, std::size_t capacity) {
  std::size_t length = std::min(text.size(), capacity - 1);
  while (length > 0 && length < text.size() && (static_cast<unsigned char>(text[length]) & 0xc0U) == 0x80U)
    --length;
  out[text.copy(out, length)] = '\0';
}

inline void fillStatus(const EngineReport& report, ck_engine_status& out) {
  const bool warning = report.warning || report.problem == CK_PROBLEM_NEARLY_FULL;
  out.flags = (report.quorumOutside ? CK_ENGINE_QUORUM_OUTSIDE : 0U) |
              (report.holders ? CK_ENGINE_HOLDERS_KNOWN : 0U) | (warning ? CK_ENGINE_WARNING : 0U);
  out.problem = report.problem;
  out.copies = report.copies;
  out.max_command = report.maxCommand;
  out.failover = static_cast<std::uint64_t>(report.failover.count());
  out.used_bytes = report.usedBytes;
  out.quota_bytes = report.quotaBytes;
  out.holders_count = report.holders ? report.holders->size() : 0;
  if (report.holders && out.holders_out != nullptr)
    std::copy_n(report.holders->begin(), std::min(out.holders_count, out.holders_capacity), out.holders_out);
  copyText(report.name, out.name, sizeof out.name);
  copyText(report.text, out.text, sizeof out.text);
}

// Returns T's engine table, or null if `wanted` names another interface. T is the class of CK_CONSENSUS.
template <class T>
const void* engineTable(const char* wanted) {
  static constexpr ck_consensus_engine_1 table{
      sizeof(ck_consensus_engine_1), 0, [](void* self, ck_engine_status* out) noexcept {
        return guarded<CK_INTERNAL, AfterThrow::poison, T>(self, [&](T& consensus) {
          fillStatus(consensus.engineReport(), *out);
          return CK_OK;
        });
      }};
  return std::string_view(wanted) == CK_CONSENSUS_ENGINE ? &table : nullptr;
}

}  // namespace sdk
}  // namespace clusterkit
