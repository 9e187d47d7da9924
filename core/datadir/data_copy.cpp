#include "datadir/data_copy.hpp"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <fstream>

#include "datadir/folder_traces.hpp"

namespace fs = std::filesystem;

namespace clusterkit {
namespace {

constexpr std::string_view kPrefix = "check-";  // The creator's process id follows.
constexpr std::uintmax_t kSmallBytes = 16u << 20, kSmallFiles = 1000;

bool isCopy(const fs::path& entry) { return entry.filename().string().starts_with(kPrefix); }

bool makerRuns(const fs::path& copy) {
  const std::string name = copy.filename().string();
  pid_t maker = 0;
  std::from_chars(name.data() + kPrefix.size(), name.data() + name.size(), maker);
  return maker <= 0 || ::kill(maker, 0) == 0 || errno != ESRCH;
}

// Removes the copies of processes that were killed.
void removeAbandoned(const fs::path& dataDir) {
  for (const fs::directory_entry& entry : fs::directory_iterator(dataDir))
    if (isCopy(entry) && !makerRuns(entry)) fs::remove_all(entry);
}

bool isWithin(const fs::path& path, const fs::path& directory) {
  const fs::path rest = path.lexically_normal().lexically_relative(directory.lexically_normal());
  return !rest.empty() && *rest.begin() != "..";
}

bool may(int what, const fs::path& path) {
  return ::faccessat(AT_FDCWD, path.c_str(), what, AT_EACCESS) == 0;
}

// Returns true if `path` is small and readable.
bool isSmall(const fs::path& path) {
  if (!fs::is_directory(path)) return may(R_OK, path) && fs::file_size(path) <= kSmallBytes;
  std::uintmax_t bytes = 0, files = 0;
  std::error_code error;
  for (fs::recursive_directory_iterator at(path, fs::directory_options::follow_directory_symlink, error), end;
       !error && at != end; at.increment(error)) {
    std::error_code gone;
    if (at->is_regular_file(gone)) bytes += at->file_size(gone);
    if (++files > kSmallFiles || bytes > kSmallBytes || (!gone && !may(R_OK, at->path()))) return false;
  }
  return !error;
}

void replaceAll(std::string& text, const std::string& from, const std::string& to) {
  for (std::size_t at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
}

}  // namespace

DataCopy::DataCopy(const fs::path& dataDir, const fs::path& place) : original_(dataDir) {
  if (place == dataDir) removeAbandoned(dataDir);
  std::string pattern = (place / (std::string(kPrefix) + std::to_string(::getpid()) + "-XXXXXX")).string();
  if (::mkdtemp(pattern.data()) == nullptr)
    throw fs::filesystem_error("no directory for a copy", place, {errno, std::generic_category()});
  root_ = pattern;
  directory_ = root_ / "data";
  std::error_code error;
  if (fs::create_directory(directory_, root_, error)) return;
  ::rmdir(root_.c_str());
  throw fs::filesystem_error("no directory for a copy", place, error);
}

DataCopy::~DataCopy() {
  std::error_code ignored;  // A leftover copy does no harm.
  fs::remove_all(root_, ignored);
}

// Sockets, devices and links that lead nowhere or in a circle are left out.
void DataCopy::copy(const fs::path& from, const fs::path& to) const {
  if (std::error_code nowhere; !fs::exists(from, nowhere)) return;
  if (fs::is_regular_file(from)) fs::copy_file(from, to);
  if (!fs::is_directory(from) || from.filename() == "lost+found") return;
  const fs::path real = fs::canonical(from);
  if (isWithin(fs::canonical(root_), real) || isWithin(fs::canonical(from.parent_path()), real)) return;
  fs::create_directory(to, root_);
  for (const fs::directory_entry& entry : fs::directory_iterator(from))
    copy(entry.path(), to / entry.path().filename());
}

void DataCopy::fill(const Filter& wanted) {
  filled_ = true;
  if (!fs::is_directory(original_)) return;
  for (const fs::directory_entry& entry : fs::directory_iterator(original_)) {
    const std::string name = entry.path().filename().string();
    if (!isOfTheHost(name) && (!wanted || wanted(name))) copy(entry.path(), directory_ / name);
  }
}

fs::path DataCopy::standInFor(const fs::path& path, Paths paths) {
  std::error_code unreachable;
  const bool there = fs::exists(path, unreachable);
  if (there && !fs::is_directory(path) && !fs::is_regular_file(path)) return path;
  if (there && paths == Paths::Inputs && fs::is_regular_file(path) && may(X_OK, path))
    return path;  // It is a program.
  if (isWithin(path, original_)) {
    fs::path inside = directory_ / path.lexically_relative(original_.lexically_normal());
    if (fs::exists(inside) || (!there && (filled_ || !fs::exists(original_)))) return inside;
  }
  // The stand-in lacks the same directories as the original, so that the plugin runs into the same errors.
  fs::path above = path.parent_path();
  while (!fs::exists(above, unreachable) && above != above.parent_path()) above = above.parent_path();
  const bool writable = there ? may(W_OK, path) : fs::is_directory(above) && may(W_OK, above);
  if (!writable && !(there && paths == Paths::Data)) return path;
  const fs::path beside = root_ / ("path-" + std::to_string(standIns_.size()) + ".d");
  fs::create_directory(beside, root_);
  fs::path standIn = beside / path.lexically_relative(above);
  standIns_.emplace_back(beside / "", above / "");
  if (there && paths == Paths::Data && fs::is_regular_file(path)) {
    // Databases keep a journal beside their file, under a longer name.
    for (const fs::directory_entry& entry : fs::directory_iterator(above))
      if (entry.path().filename().string().starts_with(path.filename().string()))
        copy(entry.path(), beside / entry.path().filename());
  } else if (there && (paths == Paths::Data || isSmall(path))) {
    copy(path, standIn);
  }
  if (there && !fs::exists(standIn) && fs::is_directory(path)) fs::create_directory(standIn, root_);
  if (there && !fs::exists(standIn)) std::ofstream(standIn).flush();
  return standIn;
}

void DataCopy::redirect(ConfigSection& section, const CheckedOptions& options, Paths paths) {
  for (const ck_option& row : options.rows()) {
    if (row.type != CK_TYPE_PATH || options.text(row.name).empty()) continue;
    fs::path path = fs::path(options.text(row.name)).lexically_normal();
    if (!path.has_filename()) path = path.parent_path();
    if (const fs::path standIn = standInFor(path, paths); standIn != path)
      section.values[row.name] = {standIn.string(), options.origin(row.name)};
  }
}

std::string DataCopy::ofOriginal(std::string text) const {
  for (const auto& [standIn, original] : standIns_) replaceAll(text, standIn.string(), original.string());
  replaceAll(text, directory_.string(), original_.string());
  return text;
}

}  // namespace clusterkit
