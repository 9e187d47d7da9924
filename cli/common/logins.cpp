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
  if (fs::is_symlink(pathOf(address))) fs::remove(pathOf(address));
  WholeFile file(pathOf(address));
  file.stream() << token << "\n";
  file.finish();
}

void Logins::share(const std::string& address, const std::vector<std::string>& members) const {
  const fs::path file = pathOf(address);
  removeLinksTo(file);
  for (const std::string& member : members) {
    const fs::path link = pathOf(member);
    if (fs::is_symlink(link)) fs::remove(link);
    if (!fs::exists(link)) fs::create_symlink(file.filename(), link);
  }
}

bool Logins::forget(const std::string& address) const {
  if (directory_.empty()) return false;
  fs::path file = pathOf(address);
  if (fs::is_symlink(file) && !fs::read_symlink(file).has_parent_path())
    file = directory_ / fs::read_symlink(file);
  if (!fs::remove(file)) return false;
  removeLinksTo(file);
  return true;
}

void Logins::removeLinksTo(const fs::path& file) const {
  for (const fs::directory_entry& entry : fs::directory_iterator(directory_))
    if (entry.is_symlink() && fs::read_symlink(entry) == file.filename()) fs::remove(entry);
}

fs::path Logins::pathOf(const std::string& address) const {
  return directory_ / (http::percentEncode(address) + ".token");
}

}  // namespace clusterkit::cli
