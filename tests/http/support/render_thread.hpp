// Reports whether a server in this process has started its render thread, which happens on the first
// offloaded request.
#pragma once

#include <filesystem>
#include <fstream>
#include <string>

namespace clusterkit::http::test {

inline bool hasRenderThread() {
  for (const auto& thread : std::filesystem::directory_iterator("/proc/self/task")) {
    std::string name;
    std::ifstream(thread.path() / "comm") >> name;
    if (name == "ck-render") return true;
  }
  return false;
}

}  // namespace clusterkit::http::test
