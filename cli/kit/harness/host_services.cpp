#include "cli/kit/harness/host_services.hpp"

#include <chrono>
#include <cstdio>
#include <cstring>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include "base/text.hpp"

namespace clusterkit::kit {
namespace {

Task pluginTask(const char* name, ck_fn fn, void* arg) {
  if (fn == nullptr) fail(std::string("the plugin gave null as ") + name);
  return [name, fn, arg] {
    const InCall call(name);
    fn(arg);
  };
}

}  // namespace

ck_host HostServices::table(void* cx) {
  return {sizeof(ck_host), CK_ABI_MAJOR, CK_ABI_MINOR, cx,    now,     wall,
          random,          timerAt,      timerCancel,  post,  offload, complete,
          logEnabled,      writeLog,     metric,       fatal, iface};
}

Instance* HostServices::enter(void* cx, const char* function, Thread thread) {
  Instance* instance = Instance::enter(cx, function, thread);
  const char* none = nullptr;
  if (instance != nullptr && instance->phase_ == Instance::Phase::Creating && instance->loop_.onLoop())
    instance->forbiddenInCreate_.compare_exchange_strong(none, function);
  return instance;
}

std::uint64_t HostServices::now(void* cx) noexcept {
  const Instance* instance = Instance::enter(cx, "now", Thread::Any);
  return instance != nullptr ? instance->loop_.now() : 0;
}

std::int64_t HostServices::wall(void* cx) noexcept {
  const Instance* instance = enter(cx, "wall", Thread::Any);
  if (instance != nullptr && instance->loop_.simulated())
    return static_cast<std::int64_t>(instance->loop_.now());
  return Duration(std::chrono::system_clock::now().time_since_epoch()).count();
}

void HostServices::random(void* cx, void* out, std::uint64_t bytes) noexcept {
  Instance* instance = Instance::enter(cx, "random", Thread::Any);
  if (instance == nullptr || bytes == 0) return;
  const std::lock_guard lock(instance->mutex_);
  std::memcpy(out, instance->random_.bytes(bytes).data(), bytes);
}

std::uint64_t HostServices::timerAt(void* cx, std::uint64_t when, ck_fn fn, void* arg) noexcept {
  Instance* instance = enter(cx, "timer_at", Thread::Loop);
  if (instance == nullptr) return UINT64_MAX;
  const std::uint64_t id = ++instance->lastTimer_;
  const std::uint64_t ofLoop = instance->loop_.at(when, [instance, id] { instance->fire(id); });
  instance->timers_.emplace(id, Instance::Alarm{ofLoop, pluginTask("a timer's function", fn, arg)});
  return id;
}

std::int32_t HostServices::timerCancel(void* cx, std::uint64_t timer) noexcept {
  Instance* instance = enter(cx, "timer_cancel", Thread::Loop);
  if (instance == nullptr) return 1;
  const auto found = instance->timers_.extract(timer);
  if (found) instance->loop_.cancel(found.mapped().ofLoop);
  return found ? 1 : 0;
}

void HostServices::post(void* cx, ck_fn fn, void* arg) noexcept {
  if (Instance* instance = enter(cx, "post", Thread::Any))
    instance->post(pluginTask("a posted function", fn, arg));
}

ck_status HostServices::offload(void* cx, ck_fn work, ck_fn done, void* arg) noexcept {
  Instance* instance = enter(cx, "offload", Thread::Any);
  if (instance == nullptr || instance->phase_ == Instance::Phase::Destroying) return CK_CANCELLED;
  if (work == nullptr) fail("the plugin gave null as the work of offload");
  ++instance->offloaded_;
  const bool taken = instance->loop_.offload(
      [instance, work, arg, then = pluginTask("the done of offload", done, arg)]() mutable {
        work(arg);
        instance->loop_.post([instance, then = std::move(then)]() mutable {
          then();
          --instance->offloaded_;
        });
      });
  if (!taken) --instance->offloaded_;
  return taken ? CK_OK : CK_AGAIN;
}

ck_status HostServices::complete(void* cx, ck_token token, const ck_result* result) noexcept {
  Instance* instance = enter(cx, "complete", Thread::Any);
  if (result == nullptr || result->size < sizeof(ck_result))
    fail("the plugin completed a token with a result that is null, or whose size is too small");
  if (instance == nullptr) return CK_STALE;
  instance->complete(token, *result);
  return CK_OK;
}

std::int32_t HostServices::logEnabled(void* cx, std::int32_t level) noexcept {
  return Instance::enter(cx, "log_enabled", Thread::Any) != nullptr && level >= CK_LOG_INFO ? 1 : 0;
}

// The line goes to the rule's output, whose last lines the report shows for a failure.
void HostServices::writeLog(void* cx, std::int32_t level, const char* event, const ck_field* fields,
                            std::uint64_t count) noexcept {
  const Instance* instance = Instance::enter(cx, "log", Thread::Any);
  if (instance == nullptr || level < CK_LOG_INFO) return;
  if (event == nullptr || (fields == nullptr && count != 0))
    return breach("the plugin logged without an event, or with null fields");
  std::string line = "node " + std::to_string(instance->plan_.node) + ": " + event;
  for (std::uint64_t i = 0; i < count; ++i) {
    if (fields[i].key == nullptr) return breach("the plugin logged a field without a key");
    line.append(" ").append(fields[i].key).append("=").append(view(fields[i].value));
  }
  std::fprintf(stderr, "%s\n", oneLine(line).c_str());
}

void HostServices::metric(void* cx, const char* name, std::int32_t kind, double) noexcept {
  enter(cx, "metric", Thread::Any);
  if (name == nullptr || kind < CK_METRIC_COUNTER || kind > CK_METRIC_TIMING)
    breach("the plugin gave a metric without a name, or of an unknown kind");
}

void HostServices::fatal(void* cx, const ck_error* why) noexcept {
  Instance* instance = enter(cx, "fatal", Thread::Any);
  if (instance == nullptr) return;
  const std::string reason =
      why != nullptr ? statusName(why->code) + " (" + messageOf(*why) + ")" : "no reason";
  if (!instance->fatalAllowed_) fail("the plugin called fatal with " + reason);
  instance->post([instance] { ++instance->fatals_; });  // Posting keeps the order with the upcalls.
}

const void* HostServices::iface(void* cx, const char* id) noexcept {
  static constexpr ck_host_readiness_1 readiness{sizeof(ck_host_readiness_1), 0, watch, unwatch};
  const Instance* instance = enter(cx, "iface", Thread::Any);
  if (instance == nullptr || id == nullptr) return nullptr;
  if (std::string_view(id) == instance->plan_.upcallsId) return instance->plan_.upcalls;
  if (std::string_view(id) == instance->plan_.moreUpcallsId) return instance->plan_.moreUpcalls;
  return std::string_view(id) == CK_HOST_READINESS && !instance->loop_.simulated() ? &readiness : nullptr;
}

ck_status HostServices::watch(void* cx, std::int32_t descriptor, ck_fn fn, void* arg) noexcept {
  Instance* instance = enter(cx, "watch", Thread::Loop);
  if (instance == nullptr ||
      !instance->loop_.descriptors().watch(descriptor, pluginTask("a watch's function", fn, arg)))
    return CK_INVALID;
  instance->watched_.insert(descriptor);
  return CK_OK;
}

void HostServices::unwatch(void* cx, std::int32_t descriptor) noexcept {
  Instance* instance = enter(cx, "unwatch", Thread::Loop);
  if (instance != nullptr && instance->watched_.erase(descriptor) != 0)
    instance->loop_.descriptors().unwatch(descriptor);
}

}  // namespace clusterkit::kit
