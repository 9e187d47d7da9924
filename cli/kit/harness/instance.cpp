#include "cli/kit/harness/instance.hpp"

#include <array>
#include <cstring>
#include <utility>

#include "cli/kit/harness/host_services.hpp"
#include "cli/kit/harness/lent_buffers.hpp"

namespace clusterkit::kit {
namespace {

bool anyHasStarted = false;
int liveInstances = 0;

// This describes the call of `create` that is running. The context of a ck_config belongs to its options.
struct Creation {
  decltype(ck_config::str) readText = nullptr;
  std::set<std::string>* namesRead = nullptr;
} creation;

const char* readAndRecord(void* cx, const char* name) noexcept {
  if (name != nullptr) creation.namesRead->emplace(name);
  return creation.readText(cx, name);
}

}  // namespace

Instance::Instance(Trial& trial, Plan plan)
    : trial_(trial), loop_(trial.loop()), plan_(std::move(plan)), random_(trial.random().next()) {
  // The slots are not on the heap, where they would look like a leak of the plugin.
  static std::array<ContextSlot, 8192> slots;
  static std::size_t taken = 0;
  slot_ = &slots.at(taken++);
  slot_->host = HostServices::table(slot_);
  slot_->instance = this;
  if (plan_.component == nullptr) plan_.component = &trial.component();
  if (plan_.directory.empty()) plan_.directory = trial.newDirectory();
  if (trial.has(CK_COMPONENT_SINGLETON) && liveInstances > 0)
    skip("the rule needs two instances, and the component is a SINGLETON");
  create();
}

void Instance::create() {
  try {
    const CheckedOptions options = trial_.options(plan_.node, plan_.directory, plan_.settings);
    ck_config config = options.config();
    creation = {std::exchange(config.str, readAndRecord), &namesRead_};
    const InCall call("create");
    const ck_status status = plan_.component->create(&slot_->host, &config, &self_, &refusal_);
    refusal_.code = status;
  } catch (const ConfigError& error) {
    if (!plan_.mayRefuse) conclude(Outcome::Unusable, error.what());
    refusal_ = makeError(CK_INVALID, error.what());
  }
  phase_ = Phase::Running;
  if (created()) {
    ++liveInstances;
  } else if (!plan_.mayRefuse) {
    cannotStart("create returned " + statusName(refusal_.code) + " (" + messageOf(refusal_) + ")");
  }
}

void Instance::hasStarted() { anyHasStarted = true; }

void Instance::cannotStart(const std::string& why) {
  if (anyHasStarted) fail(why);
  conclude(Outcome::Unusable, why + "; --set KEY=VALUE gives it options");
}

Instance::~Instance() {
  if (created()) {
    // Posted functions must run, because they free their arguments. One that posts itself again forever is
    // dropped, as in a node.
    int turns = 0;
    loop_.await([&] { return offloaded_ == 0 && (posted_ == 0 || ++turns > 100); }, "offloaded work to end");
    phase_ = Phase::Destroying;
    const InCall call("destroy");
    plan_.component->destroy(self_);
    --liveInstances;
  }
  slot_->instance = nullptr;
  for (const int descriptor : watched_) loop_.descriptors().unwatch(descriptor);
  for (const auto& [id, alarm] : timers_) loop_.cancel(alarm.ofLoop);
  if (const std::size_t kept = buffersHeldBy(slot_); kept != 0)
    breach("the plugin did not drop " + std::to_string(kept) + " of the buffers that it had taken");
}

const void* Instance::find(const char* id) const {
  const InCall call("iface");
  return plan_.component->iface(self_, id);
}

const void* Instance::wholeTable(const char* id, std::size_t bytes) const {
  const auto* found = static_cast<const char*>(find(id));
  if (found == nullptr) fail(std::string("iface offers no table ") + id);
  std::uint32_t size = 0;
  std::memcpy(&size, found, sizeof size);
  if (size < bytes)
    fail(std::string("the table ") + id + " has the size " + std::to_string(size) + ", expected " +
         std::to_string(bytes) + " or more");
  std::string lastNull;
  for (std::size_t at = 8; at < bytes; at += sizeof(void*)) {  // Skips `size` and `flags`.
    const void* function = nullptr;
    std::memcpy(&function, found + at, sizeof function);
    if (function != nullptr) continue;
    if (!lastNull.empty()) breach(lastNull);
    lastNull = "function " + std::to_string(at / sizeof(void*)) + " of the table " + id + " is null";
  }
  if (!lastNull.empty()) fail(lastNull);
  return found;
}

ck_token Instance::issue(const char* call, Handler handler) {
  const std::lock_guard lock(mutex_);
  pending_.emplace(++lastToken_, Pending{call, std::move(handler)});
  return lastToken_;
}

Answer Instance::await(const char* call, const Call& begin) {
  Answer response;
  bool responded = false;
  const ck_token token = issue(call, [&](Answer given) {
    response = std::move(given);
    responded = true;
  });
  {
    const InCall inCall(call);
    begin(token);
  }
  loop_.await([&] { return responded; }, std::string("the token of ") + call + " to be completed");
  return response;
}

Answer Instance::stop(const Call& begin) { return await("stop", begin); }

const char* Instance::openCall() const {
  const std::lock_guard lock(mutex_);
  return pending_.empty() ? nullptr : pending_.begin()->second.call;
}

void Instance::complete(ck_token token, const ck_result& result) {
  Answer response{result.status, result.value0, Buffer(result.payload_take),
                  result.error.code != CK_OK ? messageOf(result.error) : ""};
  std::unique_lock lock(mutex_);
  auto found = pending_.extract(token);
  if (found.empty())
    return breach(token != 0 && token <= lastToken_
                      ? "the plugin completed a token twice"
                      : "the plugin completed a token that the host never issued");
  lock.unlock();
  const std::string_view call = found.mapped().call;
  if (result.status < CK_OK || result.status > CK_FATAL)
    fail(std::string(call) + " returned " + statusName(result.status));
  if (call == "stop") phase_ = Phase::Stopped;
  if (onCompletion_) onCompletion_(call);
  post([handler = std::move(found.mapped().handler), response = std::move(response)]() mutable {
    if (handler) handler(std::move(response));
  });
}

ck_buf Instance::lend(std::string bytes) { return lendBuffer(slot_, std::move(bytes)); }

Task Instance::whileAlive(Task task) const {
  return [slot = slot_, task = std::move(task)]() mutable {
    if (slot->instance != nullptr) task();
  };
}

void Instance::post(Task task) {
  ++posted_;
  loop_.post(whileAlive([this, task = std::move(task)]() mutable {
    --posted_;
    task();
  }));
}

void Instance::after(Duration delay, Task task) { loop_.at(loop_.in(delay), whileAlive(std::move(task))); }

void Instance::fire(std::uint64_t timer) {
  if (timersHeld_)
    overdue_.push_back(timer);
  else if (const auto found = timers_.extract(timer))
    found.mapped().task();
}

void Instance::holdTimers(bool hold) {
  timersHeld_ = hold;
  for (const std::uint64_t timer : std::exchange(overdue_, {})) fire(timer);
}

Instance* Instance::enter(void* cx, const char* function, Thread thread) {
  const ContextSlot& slot = *static_cast<ContextSlot*>(cx);
  Instance* instance = slot.instance;
  if (instance == nullptr) breach(std::string("the plugin called ") + function + " after destroy");
  if (instance != nullptr && thread == Thread::Loop && !instance->loop_.onLoop())
    fail(std::string("the plugin called ") + function + " from another thread than the loop");
  return instance;
}

void* Instance::enterUpcall(void* cx, const char* upcall, Thread thread) {
  const Instance* instance = enter(cx, upcall, thread);
  if (instance == nullptr) return nullptr;
  if (!instance->stopped()) return instance->plan_.owner;
  breach(std::string("the plugin called ") + upcall + " after stop had completed");
  return nullptr;
}

}  // namespace clusterkit::kit
