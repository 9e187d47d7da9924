// One instance of the plugin with a strict host. Where a node logs a fault and goes on, this host fails the rule: a call
// from the wrong thread, a token completed twice, an upcall after stop, a buffer that is not dropped.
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

// How a token was completed.
struct Answer {
  ck_status status = CK_OK;
  std::uint64_t value0 = 0;
  Buffer payload = {};
  std::string message = {};

  std::string text() const { return statusName(status) + (message.empty() ? "" : " (" + message + ")"); }
};

enum class Thread : std::uint8_t { Any, Loop };

class Instance {
 public:
  struct Plan {
    int node = 1;
    std::filesystem::path folder = {};        // empty: a new one
    const ck_component* component = nullptr;  // null: the trial's
    std::vector<Setting> settings = {};       // after the user's
    const char* upcallsId = "";               // what ck_host.iface offers
    const void* upcalls = nullptr;
    const char* moreUpcallsId = "";
    const void* moreUpcalls = nullptr;
    void* owner = nullptr;   // for ownerOf()
    bool mayRefuse = false;  // a create that fails does not end the rule
  };
  using Handler = std::function<void(Answer)>;
  using Call = std::function<void(ck_token)>;

  Instance(Trial& trial, Plan plan);
  ~Instance();
  Instance(const Instance&) = delete;
  Instance& operator=(const Instance&) = delete;

  bool created() const { return refusal_.code == CK_OK; }
  const ck_error& refusal() const { return refusal_; }
  std::string_view kind() const { return plan_.component->kind; }
  void* self() const { return self_; }
  Loop& loop() const { return loop_; }
  const std::filesystem::path& folder() const { return plan_.folder; }
  // Ends the rule: as unusable, unless an instance has started before.
  [[noreturn]] static void cannotStart(const std::string& why);
  static void hasStarted();

  const void* find(const char* id) const;
  // Fails unless the table is there, and has a function in each place below `bytes`.
  const void* wholeTable(const char* id, std::size_t bytes) const;
  template <class Table>
  const Table& table(const char* id, std::size_t bytes = sizeof(Table)) const {
    return *static_cast<const Table*>(wholeTable(id, bytes));
  }

  // Tokens are consecutive. `call` is a literal; the handler runs on the loop.
  ck_token issue(const char* call, Handler handler);
  Answer await(const char* call, const Call& begin);
  Answer stop(const Call& begin);
  bool stopped() const { return phase_ >= Phase::Stopped; }
  const char* openCall() const;  // the oldest whose token is not completed; null: none
  // Runs inside ck_host.complete, on the plugin's thread. Set it before the first call.
  void onCompletion(std::function<void(std::string_view call)> hook) { onCompletion_ = std::move(hook); }

  // Bytes for a `_take` argument, which the plugin must have dropped once when it is destroyed.
  ck_buf lend(std::string bytes);

  // Runs the task on the loop, unless the instance is gone by then.
  void post(Task task);                   // [any]
  void after(Duration delay, Task task);  // [loop]
  // As in a process that stands still: timers that become due fire only when they are let go. [loop]
  void holdTimers(bool hold);

  // From now on ck_host.fatal is counted, and does not fail the rule.
  void allowFatal() { fatalAllowed_ = true; }
  int fatals() const { return fatals_; }
  const char* forbiddenInCreate() const { return forbiddenInCreate_; }  // the first such service; null: none

  // For upcalls: the plan's owner. Null if the upcall is late and that is let pass.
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
  struct Alarm {
    std::uint64_t ofLoop;
    Task task;
  };
  // What the plugin's pointer to its host points at. It outlives the instance.
  struct Seat {
    ck_host host;
    std::atomic<Instance*> instance;
    bool lenient;
  };

  static void* enterUpcall(void* cx, const char* upcall, Thread thread);
  static Instance* enter(void* cx, const char* function, Thread thread);
  void create();
  void fire(std::uint64_t timer);
  void complete(ck_token token, const ck_result& result);
  Task whileAlive(Task task) const;

  Trial& trial_;
  Loop& loop_;
  Plan plan_;
  Seat* seat_;
  void* self_ = nullptr;
  ck_error refusal_ = makeError(CK_OK, "");
  std::atomic<Phase> phase_{Phase::Creating};
  std::atomic<const char*> forbiddenInCreate_{nullptr};
  std::atomic<bool> fatalAllowed_{false};
  std::atomic<int> fatals_{0}, posted_{0}, offloaded_{0};
  std::function<void(std::string_view)> onCompletion_;
  std::set<int> watched_;
  std::map<std::uint64_t, Alarm> timers_;
  std::uint64_t lastTimer_ = 0;
  bool timersHeld_ = false;
  std::vector<std::uint64_t> overdue_;

  mutable std::mutex mutex_;  // for the rest
  Random random_;
  ck_token lastToken_ = 0;
  std::map<ck_token, Pending> pending_;
};

}  // namespace clusterkit::kit
