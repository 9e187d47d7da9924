// The tokens that `clusterkit login` has saved for this user, in one file for each address. The other members
// of a login's cluster have symbolic links to its file.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "cli/common/command_line.hpp"

namespace clusterkit::cli {

class Logins {
 public:
  explicit Logins(std::filesystem::path directory) : directory_(std::move(directory)) {}
  // Uses the directory `clusterkit` in XDG_CONFIG_HOME, or else in ~/.config. A user without either has no
  // logins.
  static Logins ofUser(const Variables& variables);

  // Returns the file with the token for this address, or an empty path if there is none. Throws UsageError if
  // other users may access the file.
  std::filesystem::path fileFor(const std::string& address) const;
  // Saves the token durably; a crash leaves the old token or the new one. Throws UsageError if the user has
  // no home directory, and std::system_error if the file cannot be written.
  void keep(const std::string& address, const std::string& token) const;
  // Makes the login of `address` serve these members, and no others. A member's own login is left as it is.
  void share(const std::string& address, const std::vector<std::string>& members) const;
  // Removes the token that serves the address, also for the other members. Returns false if there was none.
  bool forget(const std::string& address) const;

 private:
  std::filesystem::path pathOf(const std::string& address) const;
  void removeLinksTo(const std::filesystem::path& file) const;

  std::filesystem::path directory_;  // It is empty if the user has no home directory.
};

}  // namespace clusterkit::cli
