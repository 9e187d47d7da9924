#include "host/instance/plugin_call.hpp"

namespace clusterkit {

namespace {

constexpr std::uint64_t timedOneIn = 16;
constexpr Duration slow = std::chrono::milliseconds(50);  // a heartbeat's interval is the scale

// Of slow calls that this thread has reported: who called them is not to blame.
constinit thread_local Duration reported{};

MetricLabels labelsOf(const PluginName& name, const char* function) {
  return {{"plugin", name.id}, {"kind", name.kind}, {"function", function}};
}

}  // namespace

CallMeter::CallMeter(const HostServices& host, const HostParts& parts, const char* function)
    : plugin_(host.label()),
      function_(function),
      clock_(parts.loop),
      log_(parts.log),
      calls_(parts.metrics.counter("clusterkit_plugin_calls_total", "Calls into plugins",
                                   labelsOf(host.name(), function))),
      seconds_(parts.metrics.timing("clusterkit_plugin_call_seconds", "Time of calls into plugins, one in 16",
                                    labelsOf(host.name(), function))) {}

void CallMeter::reportSlow(Duration took) {
  log_.warn("slow_plugin_call",
            {{"plugin", plugin_},
             {"function", function_},
             {"spent_ms", std::chrono::duration_cast<std::chrono::milliseconds>(took).count()}});
}

PluginCall::PluginCall(CallMeter& meter)
    : meter_(meter),
      onStack_(meter.plugin_, meter.function_),
      coarseStart_(meter.clock_.coarseNow()),
      reportedBefore_(reported),
      exactStart_(meter.count_++ % timedOneIn == 0 ? meter.clock_.now() : MonotonicTime()) {}

PluginCall::~PluginCall() {
  meter_.calls_.add(1);
  if (exactStart_ != MonotonicTime())
    meter_.seconds_.observe(std::chrono::duration<double>(meter_.clock_.now() - exactStart_).count());
  const Duration took = meter_.clock_.coarseNow() - coarseStart_ - (reported - reportedBefore_);
  if (took < slow) return;
  reported += took;
  meter_.reportSlow(took);
}

}  // namespace clusterkit
