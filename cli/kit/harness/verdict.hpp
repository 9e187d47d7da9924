// How a rule ends. A rule runs in a process of its own. It continues after a breach where it can, and
// otherwise ends that process, from any thread. No exception therefore unwinds through the plugin. The
// verdict is in memory shared with the parent, which starts another process for the remaining cases.
#pragma once

#include <clusterkit/plugin.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::kit {

// Unusable means that the plugin does not start with the given options, so the rule cannot judge it.
enum class Outcome : std::uint8_t { Passed, Failed, Skipped, Unusable };

struct Verdict {
  Outcome outcome = Outcome::Passed;
  std::string reason;
  std::vector<std::string> further = {};  // These are the breaches after the first, which is `reason`.
  // This many more breaches had the same reason as a listed one, or came after the list was full.
  std::uint64_t repeated = 0, unlisted = 0;
  std::string unfinished = {};  // It says why a failed rule has left cases untried, or is empty.
  bool blocks = false;          // The rule has ended by failAndBlock().
};

// VerdictBoard is the shared memory through which a rule's process reports to its parent. It must outlive
// that process.
class VerdictBoard {
 public:
  struct Shared;

  VerdictBoard();  // Maps the memory; call it before the fork. Throws std::system_error.
  ~VerdictBoard();
  VerdictBoard(const VerdictBoard&) = delete;
  VerdictBoard& operator=(const VerdictBoard&) = delete;

  // Makes conclude(), Circumstance and InCall write to this board. The child calls it before it uses them.
  void adopt();

  // Takes note of how a child has ended. If the child did not conclude, `abnormalEnd` is a breach, with the
  // circumstance and the call into the plugin of that moment. Returns true if a case has failed, so that
  // another child can continue after that case.
  bool childEnded(const std::string& abnormalEnd);
  // Returns the verdict of all children so far. The parent calls it after childEnded().
  Verdict verdict() const;

 private:
  Shared* shared_;
};

// Records the verdict and ends the process at once. If several threads or processes conclude, the first
// verdict applies. [any]
[[noreturn]] void conclude(Outcome outcome, std::string_view reason);
[[noreturn]] inline void fail(std::string_view reason) { conclude(Outcome::Failed, reason); }
[[noreturn]] inline void skip(std::string_view why) { conclude(Outcome::Skipped, why); }
// Fails the rule for a plugin that cannot do its work. If the rule is its kind's prerequisite, the rules
// that need work are then skipped.
[[noreturn]] void failAndBlock(std::string_view reason);
// Fails the rule, but lets it continue and find more. The first 32 different reasons are listed, and all
// other breaches are counted. [any]
void breach(std::string_view reason);

// Runs one case of a rule. If the process fails, crashes or hangs in it, the rule starts again in a new
// process, and leaves out this case and those before it. So no later code may need a case's effects.
// Returns false if the case was left out. Cases nest up to four deep. [loop]
bool runCase(const std::function<void()>& body);

std::string statusName(ck_status status);  // Returns a name such as "CK_NOT_FOUND".
// Fails the rule if the statuses differ, with a reason such as "<call> returned CK_OK, expected CK_INVALID".
void expectStatus(ck_status got, ck_status expected, std::string_view call);
// The same as a breach, for a call on which the rest of the rule does not depend.
void checkStatus(ck_status got, ck_status expected, std::string_view call);
// Returns the message of an error that the plugin has filled in. A missing terminator is a breach.
std::string messageOf(const ck_error& error);

// While a Circumstance exists, its text precedes the reason of a failure, such as "after a power cut at step
// 7". Circumstances do not nest: a new one replaces the text, and the destructor clears it. [loop]
class Circumstance {
 public:
  explicit Circumstance(std::string_view text);
  ~Circumstance();
  Circumstance(const Circumstance&) = delete;
  Circumstance& operator=(const Circumstance&) = delete;
};

// While an InCall exists, the report of a crash or a hang names this function of the plugin. `name` must be a
// string literal, because the parent reads it. [any]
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
