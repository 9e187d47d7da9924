// The worker is the process in which the plugin runs, with the same host and ports as inside a node.
#pragma once

namespace clusterkit::isolation {

// Serves the node's requests on the channel. Exits the process when the node sends Stop or has gone.
[[noreturn]] void runWorker();

}  // namespace clusterkit::isolation
