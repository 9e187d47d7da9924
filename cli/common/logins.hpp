// The tokens that `clusterkit login` has kept for this user, one file for each address.
#pragma once

#include <filesystem>
#include <string>

#include "cli/common/command_line.hpp"

namespace clusterkit::cli {

class Logins {
 public:
  explicit Logins(std::filesystem::path folder) : folder_(std::move(folder)) {}
  // In ~/.config/clusterkit, or where XDG_CONFIG_HOME says. Without a home there are none.
  static Logins ofUser(const Variables& variables);

  // Of the token for this address; empty: there is none. Throws UsageError when others may read it.
  std::filesystem::path fileFor(const std::string& address) const;
  // On disk when it returns; a crash leaves the old one or the new one. Throws UsageError without a home.
  void keep(const std::string& address, const std::string& token) const;
  bool forget(const std::string& address) const;  // false: there was none

 private:
  std::filesystem::path pathOf(const std::string& address) const;

  std::filesystem::path folder_;  // empty: the user has no home
};

}  // namespace clusterkit::cli
