// Provides OpenSSL and Poco Crypto to a plugin that calls them without having linked them. They are not
// loaded in advance, because a process has one library of each name, and a plugin may bring its own.
#pragma once

#include <functional>
#include <string>

namespace clusterkit {

// `load` maps a plugin with RTLD_NOW, and returns the dynamic loader's error or an empty string. After an
// error, this function adds the libraries to the global scope for good, and calls `load` once more.
// Returns an empty string, or one line with the errors. It blocks on the disk, and any thread may call it.
std::string loadWithImplicitLibraries(const std::function<std::string()>& load);

}  // namespace clusterkit
