#include "tidy/layers.hpp"

#include <fstream>
#include <sstream>

namespace clusterkit::tidy {

const std::map<std::string, Layer>& layers() {
  static const std::map<std::string, Layer> all = [] {
    std::map<std::string, Layer> found;
    std::ifstream in(CLUSTERKIT_FOLDERS);
    for (std::string line; std::getline(in, line);) {
      std::istringstream words(line);
      std::string folder, pure;
      words >> folder >> pure;
      Layer& layer = found["core/" + folder] = {pure == "TRUE", {"core/" + folder}};
      for (std::string used; words >> used;) {
        const auto& below = found.at("core/" + used).mayInclude;
        layer.mayInclude.insert(below.begin(), below.end());
      }
    }
    return found;
  }();
  return all;
}

}  // namespace clusterkit::tidy
