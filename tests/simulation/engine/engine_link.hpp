// The consensus "etcd" of one run of a member: the real log, with an engine that reaches a FakeEtcd through its weather.
#pragma once

#include <clusterkit/plugin.h>

#include "log/settings.hpp"
#include "simulation/engine/fake_etcd.hpp"
#include "simulation/world/power.hpp"

namespace clusterkit::sim {

// What an instance gets through its configuration.
struct EngineLinkParts {
  MemberId member;
  FakeEtcd* etcd;
  SimulatedLoop& loop;
  Power& power;
  etcd::LogSettings settings;
};

const ck_component& etcdComponent();

}  // namespace clusterkit::sim
