// The consensus "etcd" for one run of a member: the real log, connected to a FakeEtcd through EngineWeather.
#pragma once

#include <clusterkit/plugin.h>

#include "log/settings.hpp"
#include "simulation/engine/fake_etcd.hpp"
#include "simulation/world/power.hpp"

namespace clusterkit::sim {

// EngineLinkParts is what a plugin instance gets through its configuration.
struct EngineLinkParts {
  MemberId member;
  FakeEtcd* etcd;
  SimulatedLoop& loop;
  Power& power;
  etcd::LogSettings settings;
};

const ck_component& etcdComponent();

}  // namespace clusterkit::sim
