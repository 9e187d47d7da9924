// Detects data that no correct store returns. A consensus fails on such data, but the fault is the store's.
#pragma once

#include <string>

#include "host/ports/store_port.hpp"

namespace clusterkit {

// Returns one line that says what the store has lost, or an empty string if the image is consistent.
std::string faultOf(const StoreImage& image);

// Works like faultOf(), and also reads and checks every log entry. Call it on the loop. `done` may run inside
// this call, and `store` must stay alive until `done` has run.
void findFault(StorePort& store, const StoreImage& image, UniqueFunction<void(std::string)> done);

}  // namespace clusterkit
