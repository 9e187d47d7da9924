#include "host/loader/implicit_libraries.hpp"

#include <dlfcn.h>

#include <sstream>

namespace clusterkit {

std::string loadWithImplicitLibraries(const std::function<std::string()>& load) {
  const std::string first = load();
  if (first.empty()) return {};
  std::string unavailable;
  std::istringstream sonames(CLUSTERKIT_IMPLICIT_LIBRARIES);
  for (std::string soname; sonames >> soname;)
    if (::dlopen(soname.c_str(), RTLD_NOW | RTLD_GLOBAL) == nullptr)
      unavailable.append("; ").append(::dlerror());
  const std::string second = load();
  if (second.empty()) return {};
  // The first error is the cause if the plugin brings its own OpenSSL, and otherwise the second one is.
  return (second == first ? first : first + "; with the system's OpenSSL: " + second) + unavailable;
}

}  // namespace clusterkit
