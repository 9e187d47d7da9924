#include "cli/remote/marker_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <stdexcept>
#include <string>
#include <system_error>
#include <utility>

#include "base/siphash.hpp"
#include "base/text.hpp"
#include "cli/arguments/arguments.hpp"
#include "os/file_identity.hpp"
#include "os/random.hpp"
#include "os/replace_file.hpp"

namespace clusterkit::cli {
namespace {

namespace fs = std::filesystem;

// The file is one line: this heading, the current token, a space, and the next token.
constexpr std::string_view kHeading = "clusterkit-start-marker ";
constexpr std::size_t kTokenDigits = 16;
constexpr std::size_t kMaxDamagedBytes = 4096;  // A crash can leave one block of zeros.

[[noreturn]] void refuseMarker(const fs::path& path, const std::string& problem) {
  throw std::runtime_error("the marker " + path.string() + " " + problem);
}

[[noreturn]] void refuseWithErrno(const fs::path& path, const char* problem) {
  const int error = errno;
  refuseMarker(path, std::string(problem) + ": " + std::generic_category().message(error));
}

std::string lineOf(const MarkerTokens& tokens) {
  return std::string(kHeading) + hex64(tokens.current) + " " + hex64(tokens.next) + "\n";
}

// Returns no tokens unless the line is intact.
MarkerTokens tokensIn(std::string_view content) {
  if (content.size() != lineOf({}).size()) return {};
  const auto tokenAt = [content](std::size_t offset) {
    return parseHex64(content.substr(kHeading.size() + offset, kTokenDigits)).value_or(0);
  };
  const MarkerTokens tokens{tokenAt(0), tokenAt(kTokenDigits + 1)};
  return content == lineOf(tokens) && tokens.current != tokens.next ? tokens : MarkerTokens();
}

// Returns the even number that ties a token to the open file, or 0 if the file has no identity.
std::uint64_t sealOf(std::uint64_t token, int descriptor) {
  const std::string identity = identityOfFile(descriptor);
  return identity.empty() ? 0 : sipHash(HashSeed(), hex64(token) + identity) << 1;
}

// Returns whether this is a marker, or what a crash can leave of one.
bool resemblesMarker(std::string_view content) {
  if (content.size() > kMaxDamagedBytes) return false;
  const std::string_view written = content.substr(0, content.find_last_not_of('\0') + 1);
  return written.starts_with(kHeading) || kHeading.starts_with(written);
}

}  // namespace

MarkerFile::MarkerFile(fs::path path) : path_(std::move(path)) {
  // A relative path would put the marker in the caller's directory, where it outlives a missing volume.
  if (!path_.is_absolute() || !path_.has_filename())
    throw UsageError("--marker needs the absolute path of a file among the server's data, not " +
                     inQuotes(path_.string()));
  directory_ = OwnedDescriptor(::open(path_.parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!directory_.open()) refuseWithErrno(path_, "needs a directory that can be opened");
}

MarkerTokens MarkerFile::beginStart() const {
  MarkerTokens tokens = read(path_);
  if (tokens.next == 0) tokens.next = random64() | 1;
  write(tokens);  // An earlier attempt may have ended before its tokens were on disk.
  return tokens;
}

void MarkerFile::finishStart(const MarkerTokens& tokens) const {
  read(path_);  // Another file may have taken the name while the command waited.
  write({tokens.next, 0});
}

MarkerTokens MarkerFile::read(const fs::path& path) const {
  const OwnedDescriptor file(
      ::openat(directory_.get(), path.filename().c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!file.open() && errno == ENOENT) return {};
  if (!file.open() && errno == ELOOP)
    refuseMarker(path, "is a symbolic link: name a file among the server's data");
  struct stat status {};
  if (!file.open() || ::fstat(file.get(), &status) != 0) refuseWithErrno(path, "cannot be read");
  if (!S_ISREG(status.st_mode))
    refuseMarker(path, "is not a regular file: name a file among the server's data");
  std::string content(kMaxDamagedBytes + 1, '\0');
  const ssize_t size = ::read(file.get(), content.data(), content.size());
  if (size < 0) refuseWithErrno(path, "cannot be read");
  content.resize(static_cast<std::size_t>(size));
  if (!resemblesMarker(content))
    refuseMarker(path, "would replace a file with other content: choose a name that the server does not use");
  const MarkerTokens tokens = tokensIn(content);
  if (tokens.next == 0 || tokens.next % 2 == 1) return tokens;
  const std::uint64_t seal = sealOf(tokens.current, file.get());
  return seal == 0 || seal == tokens.next ? MarkerTokens{tokens.current} : MarkerTokens{.wasCopy = true};
}

void MarkerFile::write(const MarkerTokens& tokens) const {
  read(path_.string() + ".new");  // FileReplacement removes a file of this name.
  struct stat directory {};
  if (::fstat(directory_.get(), &directory) != 0) refuseWithErrno(path_, "cannot be written");
  ReplaceOptions options{.exactMode = 0644};
  // The server's tools, such as pg_rewind, expect to be able to write every file.
  if (::geteuid() == 0 && directory.st_uid != 0)
    options.owner = FileOwner{directory.st_uid, directory.st_gid};
  // The descriptor keeps the file in the directory of that owner, even if the path has been redirected.
  const fs::path pinned = fs::path("/proc/self/fd") / std::to_string(directory_.get()) / path_.filename();
  try {
    FileReplacement file(pinned, options);
    file.write(
        lineOf({tokens.current, tokens.next != 0 ? tokens.next : sealOf(tokens.current, file.descriptor())}));
    file.commit();
  } catch (const std::system_error& error) {
    refuseMarker(path_, "cannot be written: " + error.code().message());
  }
}

}  // namespace clusterkit::cli
