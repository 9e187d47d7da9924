// The file in which a node keeps the secret key that it has made for itself.
#pragma once

#include <string>

#include "security/keys.hpp"

namespace clusterkit::zmq {

// Makes the file when it is not there: whole or, after a crash, not at all. Throws Error that names the file when
// it is damaged or others than its owner and group may read it; it is never replaced.
KeyPair keysKeptIn(const std::string& path);

}  // namespace clusterkit::zmq
