// The cluster binds each member to one name of its certificate (named_key.hpp). A node keeps that name in its
// data directory, because its transport must choose among the certificate's names before the log is read.
#pragma once

#include <filesystem>
#include <fstream>
#include <string>

namespace clusterkit::net {

inline std::filesystem::path boundNameFile(const std::filesystem::path& dataDir) {
  return dataDir / "certificate-name";
}

// Returns the name, or an empty string if the node may take any name. It blocks on the file system.
inline std::string readBoundName(const std::filesystem::path& dataDir) {
  std::string name;
  std::getline(std::ifstream(boundNameFile(dataDir)), name);
  return name;
}

}  // namespace clusterkit::net
