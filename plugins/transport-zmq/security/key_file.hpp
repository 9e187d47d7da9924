// The file in which a node keeps the secret key that it has generated.
#pragma once

#include <string>

#include "security/keys.hpp"

namespace clusterkit::zmq {

// Reads the key pair. If the file is missing, it first creates it atomically with a new key. Throws Error,
// which names the file, if it is damaged or accessible to others than its owner and group. An existing file
// is never replaced.
KeyPair keysKeptIn(const std::string& path);

}  // namespace clusterkit::zmq
