// Loads a library at run time, so that only programs that use it pay for it.
#pragma once

#include <dlfcn.h>

#include <string>

namespace clusterkit {

// SharedLibrary never unloads its library. It throws `Error`, constructed from a string, if the library or a
// function is missing.
template <class Error>
class SharedLibrary {
 public:
  // `need` begins the message for a missing library. It should say what needs the library, and which package
  // has it.
  SharedLibrary(const char* soname, const std::string& need)
      : soname_(soname), handle_(::dlopen(soname, RTLD_NOW | RTLD_LOCAL)) {
    if (handle_ == nullptr) throw Error(need + ": " + ::dlerror());
  }

  // Sets `function` to the named symbol, which may also come from a dependency of the library.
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
