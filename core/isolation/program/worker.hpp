// The process in which the plugin runs, with the same host and the same ports as inside a node.
#pragma once

namespace clusterkit::isolation {

// Does what the node says on the channel, until the node says Stop or has gone.
[[noreturn]] void runWorker();

}  // namespace clusterkit::isolation
