// Waiting for as long as it takes.
#pragma once

#include "net/cancellation.hpp"

namespace clusterkit::net {

inline const Cancellation kPatient = [] {};

}  // namespace clusterkit::net
