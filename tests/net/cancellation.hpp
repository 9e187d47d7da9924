// A Cancellation that never cancels.
#pragma once

#include "net/cancellation.hpp"

namespace clusterkit::net {

inline const Cancellation kPatient = [] {};

}  // namespace clusterkit::net
