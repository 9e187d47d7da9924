// The folders of core as core/CMakeLists.txt declares them.
#pragma once

#include <map>
#include <set>
#include <string>

namespace clusterkit::tidy {

struct Layer {
  bool pure = false;
  std::set<std::string> mayInclude;  // directly or through others; itself among them
};

// By their paths: "core/cluster/model".
const std::map<std::string, Layer>& layers();

}  // namespace clusterkit::tidy
