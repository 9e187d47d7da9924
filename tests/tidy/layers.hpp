// The folders of core, clients/cpp and cli as their CMakeLists.txt declare them.
#pragma once

#include <map>
#include <set>
#include <string>

namespace clusterkit::tidy {

struct Layer {
  bool pure = false;
  std::set<std::string> mayInclude;  // directly or through others; itself among them
};

// Turns a path as an include names it into a path from the root of the repository.
std::string pathOf(const std::string& included);

// By their paths: "core/cluster/model".
const std::map<std::string, Layer>& layers();

}  // namespace clusterkit::tidy
