// One instance of the plugin under test, with a strict host.
#pragma once

#include <clusterkit/plugin.h>

#include <atomic>
#include <clusterkit/plugin.hpp>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/kit/harness/trial.hpp"
#include "cli/kit/harness/verdict.hpp"

namespace clusterkit::kit {

// The result with which the plugin has completed a token.
struct Answer {
  ck_status status = CK_OK;
  std::uint64_t value0 = 0;
  Buffer payload = {};
  // The error's message; empty if the result has no error.
  std::string message = {};

  // Returns the status and the message, such as "CK_IO (disk full)".
  std::string text() const { return statusName(status) + (message.empty() ? "" : " (" + message + ")"); }
};

// The threads from which the plugin may call a function of the host.
enum class Thread : std::uint8_t { Any, Loop };

// Instance creates and destroys one instance of the plugin, and is its host. Where a node logs a fault and
// continues, this host fails the rule: on a call from the wrong thread, a token that is completed twice, an
// upcall after stop, or a buffer that is not dropped.
//
// Use it on the loop's thread, except where a function is marked [any]. The Trial must outlive it. A rule's
// process can create at most 8,192 instances.
class Instance {
 public:
  // Describes how to create an instance.
  struct Plan {
    // The node's number, from 1. It selects the --set options and replaces "{node}".
    int node = 1;
    std::filesystem::path directory = {};  // The data directory. If it is empty, the instance gets a new one.
    const ck_component* component = nullptr;  // If it is null, the trial's component is used.
    std::vector<Setting> settings = {};       // These options override the user's.
    // ck_host.iface returns `upcalls` for `upcallsId`, and `moreUpcalls` for `moreUpcallsId`. Both tables
    // must outlive the instance.
    const char* upcallsId = "";
    const void* upcalls = nullptr;
    const char* moreUpcallsId = "";
    const void* moreUpcalls = nullptr;
    void* owner = nullptr;   // ownerOf() returns this pointer.
    bool mayRefuse = false;  // If it is true, a failed `create` does not end the rule; see created().
  };
  using Handler = std::function<void(Answer)>;
  // Calls a function of the plugin with the given token.
  using Call = std::function<void(ck_token)>;

  // Calls the plugin's `create`. Ends the rule if the options are invalid or `create` fails, unless the plan
  // has `mayRefuse`. Skips the rule if a SINGLETON component would get a second instance.
  Instance(Trial& trial, Plan plan);
  // Waits for offloaded work and posted functions, and calls the plugin's `destroy`. It does not call `stop`.
  // Fails the rule if the plugin still holds a buffer from lend().
  ~Instance();
  Instance(const Instance&) = delete;
  Instance& operator=(const Instance&) = delete;

  bool created() const { return refusal_.code == CK_OK; }
  // Returns the error of `create`, or CK_INVALID for invalid options. Its code is CK_OK if created().
  const ck_error& refusal() const { return refusal_; }
  std::string_view kind() const { return plan_.component->kind; }
  // Returns the plugin's own pointer, which is the first argument of its functions.
  void* self() const { return self_; }
  Loop& loop() const { return loop_; }
  const std::filesystem::path& directory() const { return plan_.directory; }
  // Ends the rule because the plugin does not start. The outcome is Unusable, which blames the options,
  // unless hasStarted() was called before in this process; then it is Failed.
  [[noreturn]] static void cannotStart(const std::string& why);
  // Records that an instance has started with the user's options.
  static void hasStarted();
  // Returns whether the plugin has asked for this name with ck_config.str in `create`.
  bool hasRead(const std::string& name) const { return namesRead_.contains(name); }

  // Returns the plugin's function table with this ID, or null if the plugin does not offer it.
  const void* find(const char* id) const;
  // Works like find(), but fails the rule unless the table exists, has at least `bytes` bytes, and has no
  // null function within them.
  const void* wholeTable(const char* id, std::size_t bytes) const;
  // Returns wholeTable() as its C type.
  template <class Table>
  const Table& table(const char* id, std::size_t bytes = sizeof(Table)) const {
    return *static_cast<const Table*>(wholeTable(id, bytes));
  }

  // Returns a new token for a call into the plugin; tokens are consecutive, from 1. `call` names the call and
  // must be a string literal. `handler` may be empty, and runs on the loop after the token is completed.
  ck_token issue(const char* call, Handler handler);
  // Passes a new token to `begin`, and runs the loop until the plugin completes the token. Fails the rule
  // after the loop's timeout.
  Answer await(const char* call, const Call& begin);
  // Works like await() for the plugin's `stop`. Once that token is completed, stopped() is true.
  Answer stop(const Call& begin);
  bool stopped() const { return phase_ >= Phase::Stopped; }
  // Returns the name of the oldest call whose token is not completed, or null if there is none. [any]
  const char* openCall() const;
  // Sets a hook that runs inside ck_host.complete, on the plugin's thread. Set it before the first call.
  void onCompletion(std::function<void(std::string_view call)> hook) { onCompletion_ = std::move(hook); }

  // Returns a buffer for a `_take` argument. The plugin must drop it exactly once, at the latest in
  // `destroy`.
  ck_buf lend(std::string bytes);

  // These two run the task on the loop, unless the instance has been destroyed by then.
  void post(Task task);                   // [any]
  void after(Duration delay, Task task);  // [loop]
  // Simulates a paused process: while `hold` is true, the plugin's timers do not fire. The overdue ones fire
  // in the call that releases them. [loop]
  void holdTimers(bool hold);

  // Makes the host count calls of ck_host.fatal from now on, instead of failing the rule.
  void allowFatal() { fatalAllowed_ = true; }
  int fatals() const { return fatals_; }
  // Returns the name of the first host service that the plugin used in `create` although it must not, or
  // null.
  const char* forbiddenInCreate() const { return forbiddenInCreate_; }

  // Checks an upcall from the plugin, and returns the plan's `owner`. Fails the rule if the upcall comes from
  // the wrong thread, or after `stop` has completed. A late upcall returns null. [any]
  template <class Owner>
  static Owner* ownerOf(void* cx, const char* upcall, Thread thread) {
    return static_cast<Owner*>(enterUpcall(cx, upcall, thread));
  }

 private:
  friend struct HostServices;
  enum class Phase : std::uint8_t { Creating, Running, Stopped, Destroying };
  struct Pending {
    const char* call;
    Handler handler;
  };
  // A timer of the plugin.
  struct Alarm {
    // The timer's ID in the Loop.
    std::uint64_t ofLoop;
    Task task;
  };
  // The plugin's context pointer points at a ContextSlot. The slot outlives the instance, so that a call
  // after `destroy` is detected; `instance` is null from then on.
  struct ContextSlot {
    ck_host host;
    std::atomic<Instance*> instance;
  };

  static void* enterUpcall(void* cx, const char* upcall, Thread thread);
  // Checks a call of the host function `function`, and returns the instance. Fails the rule for the wrong
  // thread, and for a destroyed instance, for which it returns null.
  static Instance* enter(void* cx, const char* function, Thread thread);
  void create();
  void fire(std::uint64_t timer);
  void complete(ck_token token, const ck_result& result);
  Task whileAlive(Task task) const;

  Trial& trial_;
  Loop& loop_;
  Plan plan_;
  ContextSlot* slot_;
  void* self_ = nullptr;
  std::set<std::string> namesRead_;
  ck_error refusal_ = makeError(CK_OK, "");
  std::atomic<Phase> phase_{Phase::Creating};
  std::atomic<const char*> forbiddenInCreate_{nullptr};
  std::atomic<bool> fatalAllowed_{false};
  // `posted_` and `offloaded_` count the tasks that are still outstanding.
  std::atomic<int> fatals_{0}, posted_{0}, offloaded_{0};
  std::function<void(std::string_view)> onCompletion_;
  // The descriptors that the plugin watches.
  std::set<int> watched_;
  // The key is the ID that the plugin knows.
  std::map<std::uint64_t, Alarm> timers_;
  std::uint64_t lastTimer_ = 0;
  bool timersHeld_ = false;
  // The timers that became due while `timersHeld_` was set.
  std::vector<std::uint64_t> overdue_;

  mutable std::mutex mutex_;  // The mutex guards the members below.
  Random random_;
  ck_token lastToken_ = 0;
  std::map<ck_token, Pending> pending_;
};

}  // namespace clusterkit::kit
