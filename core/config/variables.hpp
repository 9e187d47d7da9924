// Replaces the variables in configuration values.
//
// | Variable                                    | Value                                       |
// | ${system.env.NAME}, ${env:NAME}             | an environment variable                     |
// | ${system.env.NAME:-TEXT}, ${env:NAME:-TEXT} | the same, or TEXT if it is unset or empty   |
// | ${system.nodeName}                          | the host name                               |
// | ${system.address.SELECTOR}                  | an address: see address_choice.hpp          |
//
// TEXT and SELECTOR may contain variables, but a variable's value is never expanded again. With a second $ in
// front, a variable stays and loses that $. An IPv6 address gets brackets before a port and in a URL.
#pragma once

#include <exception>
#include <filesystem>
#include <map>
#include <string>
#include <tuple>

#include "config/address_choice.hpp"
#include "config/machine.hpp"
#include "options/section.hpp"

namespace clusterkit {

// These are the names and values of environment variables.
using Environment = std::map<std::string, std::string>;
Environment processEnvironment();

// Variables expands the values of one configuration. Use it on one thread that may block on the file system.
// The arguments of the constructor must outlive it.
class Variables {
 public:
  Variables(const Environment& environment, const Machine& machine, AddressChoice& addresses)
      : environment_(environment), machine_(machine), addresses_(addresses) {}

  // Expands the values that come from a file. Throws ConfigError for a missing environment variable. A value
  // whose address cannot be selected stays as it is, because another source may override it.
  void expandFromFile(ConfigSection& section);
  // Call this once, after all sources are merged. It expands the values of flags and environment variables,
  // in which ${env:NAME} is plain text, and whose relative paths start in `base`. Throws ConfigError, or
  // AddressMissing, also for a value that expandFromFile() has left.
  void finish(ConfigSection& section, const std::filesystem::path& base) const;

 private:
  const Environment& environment_;
  const Machine& machine_;
  AddressChoice& addresses_;
  // The map's key consists of a value's origin, key and text.
  std::map<std::tuple<std::string, std::string, std::string>, std::exception_ptr> failures_;
};

}  // namespace clusterkit
