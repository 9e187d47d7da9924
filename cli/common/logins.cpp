#include "cli/common/logins.hpp"

#include "cli/common/whole_file.hpp"
#include "http/common/query.hpp"

namespace fs = std::filesystem;

namespace clusterkit::cli {

Logins Logins::ofUser(const Variables& variables) {
  const fs::path chosen = variables("XDG_CONFIG_HOME"), home = variables("HOME");
  // The XDG specification ignores relative paths.
  if (chosen.is_absolute()) return Logins(chosen / "clusterkit");
  return Logins(home.empty() ? fs::path() : home / ".config" / "clusterkit");
}

fs::path Logins::fileFor(const std::string& address) const {
  if (directory_.empty()) return {};
  const fs::path file = pathOf(address);
  std::error_code ignored;  // A user who cannot look there has no token there.
  const fs::file_status status = fs::status(file, ignored);
  if (!fs::exists(status)) return {};
  if ((status.permissions() & fs::perms(077)) != fs::perms::none)
    throw UsageError("other users may read the token in " + file.string() + "; run: chmod 600 '" +
                     file.string() + "'");
  return file;
}

void Logins::keep(const std::string& address, const std::string& token) const {
  if (directory_.empty())
    throw UsageError("login: there is no place for the token; set HOME or XDG_CONFIG_HOME");
  fs::create_directories(directory_);
  fs::permissions(directory_, fs::perms::owner_all);
  WholeFile file(pathOf(address));
  file.stream() << token << "\n";
  file.finish();
}

bool Logins::forget(const std::string& address) const {
  return !directory_.empty() && fs::remove(pathOf(address));
}

fs::path Logins::pathOf(const std::string& address) const {
  return directory_ / (http::percentEncode(address) + ".token");
}

}  // namespace clusterkit::cli
