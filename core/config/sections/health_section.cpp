#include "config/sections/health_section.hpp"

#include "config/sections/keys.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<HealthSettings> kHealthKeys[] = {
    into<&HealthSettings::enabled>(
        reloadable(option("enabled", CK_TYPE_BOOL, "true", "Whether unresponsive nodes are marked down"))),
    into<&HealthSettings::interval>(
        reloadable(option("interval", CK_TYPE_DURATION, "500ms", "Interval between probes of a node",
                          10 * kMillisecond, kHour))),
    into<&HealthSettings::timeout>(reloadable(
        option("timeout", CK_TYPE_DURATION, "500ms", "Timeout of a probe", 10 * kMillisecond, kHour))),
    into<&HealthSettings::threshold>(reloadable(
        option("threshold", CK_TYPE_INT, "3",
               "Consecutive failed probes that mark a node down; one less marks it suspect", 1, 100))),
};

}  // namespace

SectionSchema healthSection() {
  return {"health", false, SectionOwner::Core, "Failure detection.", rowsOf(kHealthKeys)};
}

HealthSettings readHealth(const CheckedOptions& options) { return readKeys(kHealthKeys, options); }

}  // namespace clusterkit
