// The functions of ck_host, for an Instance.
#pragma once

#include <clusterkit/plugin.h>

#include <cstdint>

#include "cli/kit/harness/instance.hpp"

namespace clusterkit::kit {

// HostServices implements the host's function table for the plugin under test. Each function first checks
// that the plugin may call it at this time and on this thread, and fails the rule otherwise.
// clusterkit/plugin.h has the contract of each function.
struct HostServices {
  // Returns the table. `cx` is the Instance::ContextSlot that the plugin passes back with every call.
  static ck_host table(void* cx);

 private:
  // Works like Instance::enter(), for a service that a plugin must not use in `create`. Records the first
  // such use for Instance::forbiddenInCreate().
  static Instance* enter(void* cx, const char* function, Thread thread);

  static std::uint64_t now(void* cx) noexcept;
  static std::int64_t wall(void* cx) noexcept;
  static void random(void* cx, void* out, std::uint64_t bytes) noexcept;
  static std::uint64_t timerAt(void* cx, std::uint64_t when, ck_fn fn, void* arg) noexcept;
  static std::int32_t timerCancel(void* cx, std::uint64_t timer) noexcept;
  static void post(void* cx, ck_fn fn, void* arg) noexcept;
  static ck_status offload(void* cx, ck_fn work, ck_fn done, void* arg) noexcept;
  static ck_status complete(void* cx, ck_token token, const ck_result* result) noexcept;
  static std::int32_t logEnabled(void* cx, std::int32_t level) noexcept;
  static void writeLog(void* cx, std::int32_t level, const char* event, const ck_field* fields,
                       std::uint64_t count) noexcept;
  static void metric(void* cx, const char* name, std::int32_t kind, double value) noexcept;
  static void fatal(void* cx, const ck_error* why) noexcept;
  static const void* iface(void* cx, const char* id) noexcept;
  static ck_status watch(void* cx, std::int32_t descriptor, ck_fn fn, void* arg) noexcept;
  static void unwatch(void* cx, std::int32_t descriptor) noexcept;
};

}  // namespace clusterkit::kit
