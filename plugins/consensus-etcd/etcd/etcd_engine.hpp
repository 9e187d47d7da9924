// The engine on etcd 3.4 and newer.
#pragma once

#include <clusterkit/plugin.hpp>
#include <memory>

#include "etcd/settings.hpp"
#include "log/engine.hpp"

namespace clusterkit::etcd::v3 {

// Creates the engine, which touches neither gRPC nor the network before start(). Throws Error for a TLS file
// that cannot be used.
std::unique_ptr<Engine> makeEngine(Host host, Settings settings);

}  // namespace clusterkit::etcd::v3
