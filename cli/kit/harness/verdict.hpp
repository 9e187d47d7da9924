// How a rule ends. A rule runs in a process of its own and ends that process at its first finding, from any thread, so
// nothing unwinds through the plugin. The verdict lies in memory that the parent shares.
#pragma once

#include <clusterkit/plugin.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace clusterkit::kit {

// Unusable: the plugin does not start with the options that it was given, so the rule cannot judge it.
enum class Outcome : std::uint8_t { Passed, Failed, Skipped, Unusable };

struct Verdict {
  Outcome outcome = Outcome::Passed;
  std::string reason;
};

class VerdictBoard {
 public:
  struct Shared;

  VerdictBoard();  // before the fork; throws std::system_error
  ~VerdictBoard();
  VerdictBoard(const VerdictBoard&) = delete;
  VerdictBoard& operator=(const VerdictBoard&) = delete;

  void adopt();  // in the child: the functions below write here

  // In the parent, after the child has ended.
  std::optional<Verdict> verdict() const;
  // `what` with the circumstance and the call into the plugin that were under way.
  std::string located(const std::string& what) const;

 private:
  Shared* shared_;
};

// The first verdict counts. [any]
[[noreturn]] void conclude(Outcome outcome, std::string_view reason);
[[noreturn]] inline void fail(std::string_view reason) { conclude(Outcome::Failed, reason); }
[[noreturn]] inline void skip(std::string_view why) { conclude(Outcome::Skipped, why); }

std::string statusName(ck_status status);  // "CK_NOT_FOUND"
// Fails with "<call> answered CK_OK, expected CK_INVALID".
void expectStatus(ck_status got, ck_status expected, std::string_view call);
// The text of an error that the plugin has filled. Fails if it has no end.
std::string messageOf(const ck_error& error);

// Stands before the reason of every failure while it lives: "after a power cut at step 7". [loop]
class Circumstance {
 public:
  explicit Circumstance(std::string_view text);
  ~Circumstance();
  Circumstance(const Circumstance&) = delete;
  Circumstance& operator=(const Circumstance&) = delete;
};

// Names the function of the plugin that runs, for the reason of a crash or a hang. `name` is a literal. [any]
class InCall {
 public:
  explicit InCall(const char* name);
  ~InCall();
  InCall(const InCall&) = delete;
  InCall& operator=(const InCall&) = delete;

 private:
  const char* before_;
};

}  // namespace clusterkit::kit
