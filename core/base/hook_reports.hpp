// What a program tells its node about the hooks that it calls itself, and what the node shows of that. These
// are plain values, which any thread may use. None of them is replicated.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/api_states.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

// A node accepts reports from this many runs of programs at a time, and remembers as many names.
inline constexpr std::size_t kMaxPrograms = 64;
inline constexpr std::size_t kMaxNamedFailures = 16;
inline constexpr std::size_t kMaxProgramName = 64;

// The name of a program or a run appears in messages and in a list of lines, so its characters are
// restricted.
inline bool isProgramName(const std::string& name) {
  constexpr const char* kAllowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  return name.size() <= kMaxProgramName && name.find_first_not_of(kAllowed) == std::string::npos;
}

// FailedPartitions are the partitions for which a hook has thrown or panicked, and has not succeeded since.
struct FailedPartitions {
  std::vector<std::string> named;  // A status names up to kMaxNamedFailures of them, and a report any number.
  std::uint64_t count = 0;
  std::vector<std::string> errors = {};  // They belong to the first of `named`, and may be empty.
};

// A program that reads no events reports this as `handled`.
inline constexpr EventSeq kAllEvents{UINT64_MAX};

// A ProgramCall is one call of a program's merge or drop callback, which its node has asked for.
struct ProgramCall {
  enum class Kind : std::uint8_t { Merge, Drop };
  std::string id = {};
  Kind kind = Kind::Merge;
  std::string partition = {};
  std::string source = {};  // A merge reads the service at this address.
};

struct FinishedCall {
  std::string id;
  std::optional<std::string> error = {};
};

// A CallsReport has the calls that a program has begun. It omits those that have ended after being canceled.
struct CallsReport {
  LogIndex mapIndex = {};  // The program's map is at least this new.
  std::vector<std::string> running = {};
  std::vector<FinishedCall> finished = {};
};

struct ProgramReport {
  std::string program;
  std::string run = {};   // It tells the processes of one program apart, and may be empty.
  EventSeq handled = {};  // The hooks have returned from every partition_change up to this event.
  // This many calls are left for partitions that the node already owns, as after the program's start.
  std::uint64_t pendingCalls = 0;
  FailedPartitions failed = {};
  EventSeq missed = {};                   // The hooks were not called for some events up to this one.
  std::optional<CallsReport> calls = {};  // The program has callbacks, and is named after its service.
};

// ProgramGrant tells a run when it may serve.
struct ProgramGrant {
  bool isAccepted = true;   // It is false if the node has kMaxPrograms runs already.
  bool isRequired = false;  // The cluster records its data hooks, so the other fields apply.
  bool isAdmitted = false;  // The cluster knows of the run, and is not about to take it for failed.
  LogIndex index = {};      // A map from before this entry does not reflect that.
  // The run may act as a primary for this long after it has sent its report. 0 sets no limit.
  Duration lease = {};
  std::vector<ProgramCall> calls = {};  // These are all the calls that should be running now.
  std::string refusal = {};             // This says why the cluster cannot have a program with callbacks.
};

// ProgramStatus combines the runs of one program. The position is that of the slowest, and the counts are
// sums.
struct ProgramStatus {
  std::string name;
  ProgramState state = ProgramState::Running;
  std::uint64_t runs = 0;
  std::uint64_t lag = 0;  // This counts the events of all types from the first unhandled partition_change on.
  std::uint64_t pendingCalls = 0;
  FailedPartitions failed = {};
};

}  // namespace clusterkit
