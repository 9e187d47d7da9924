// The directories of core, clients/cpp and cli as their CMakeLists.txt declare them.
#pragma once

#include <map>
#include <set>
#include <string>

namespace clusterkit::tidy {

struct Layer {
  bool pure = false;
  // This has the direct and indirect dependencies, and the directory itself.
  std::set<std::string> mayInclude;
};

// Turns a path as an include names it into a path from the root of the repository.
std::string pathOf(const std::string& included);

// Returns all layers by their paths, such as "core/cluster/model".
const std::map<std::string, Layer>& layers();

}  // namespace clusterkit::tidy
