#include "tidy/layers.hpp"

#include <fstream>
#include <sstream>

namespace clusterkit::tidy {

std::string pathOf(const std::string& included) {
  const std::string top = included.substr(0, included.find('/'));
  return top == "cli" || top == "clients" ? included : "core/" + included;
}

const std::map<std::string, Layer>& layers() {
  static const std::map<std::string, Layer> all = [] {
    std::map<std::string, Layer> found;
    std::ifstream in(CLUSTERKIT_FOLDERS);
    for (std::string line; std::getline(in, line);) {
      std::istringstream words(line);
      std::string directory, pure;
      words >> directory >> pure;
      Layer& layer = found[pathOf(directory)] = {pure == "TRUE", {pathOf(directory)}};
      for (std::string used; words >> used;) {
        const auto& below = found.at(pathOf(used)).mayInclude;
        layer.mayInclude.insert(below.begin(), below.end());
      }
    }
    return found;
  }();
  return all;
}

}  // namespace clusterkit::tidy
