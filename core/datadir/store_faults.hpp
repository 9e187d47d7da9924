// What no store may give back. A consensus that meets it fails, and the fault is not its own.
#pragma once

#include <string>

#include "host/ports/store_port.hpp"

namespace clusterkit {

// One line that says what the store has lost; empty when the image is sound. Pure.
std::string faultOf(const StoreImage& image);

// The same of the image and every entry of the log. `store` outlives the call. [loop]
void findFault(StorePort& store, const StoreImage& image, UniqueFunction<void(std::string)> done);

}  // namespace clusterkit
