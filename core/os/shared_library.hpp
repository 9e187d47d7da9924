// A library that is loaded at run time, so that only those who use it pay for it. It is never unloaded.
#pragma once

#include <dlfcn.h>

#include <string>

namespace clusterkit {

// Throws `Error`, made from a text, when the library or a function is missing.
template <class Error>
class SharedLibrary {
 public:
  // `need` begins the text for a missing library: who needs it, and which package has it.
  SharedLibrary(const char* soname, const std::string& need)
      : soname_(soname), handle_(::dlopen(soname, RTLD_NOW | RTLD_LOCAL)) {
    if (handle_ == nullptr) throw Error(need + ": " + ::dlerror());
  }

  // Also finds the functions of the libraries that this library needs.
  template <class Function>
  void find(const char* name, Function& function) const {
    function = reinterpret_cast<Function>(::dlsym(handle_, name));
    if (function == nullptr) throw Error(soname_ + " has no function " + name);
  }

 private:
  const std::string soname_;
  void* const handle_;
};

}  // namespace clusterkit
