#include "host/loader/plugin_file.hpp"

#include <Poco/String.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "base/sha256.hpp"
#include "base/text.hpp"
#include "host/loader/private_group.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit {
namespace {

constexpr off_t kLargestFile = off_t{512} * 1024 * 1024;

std::string errnoText(int error) { return std::generic_category().message(error); }

std::string modeText(mode_t mode) {
  std::string digits;
  for (int shift = 9; shift >= 0; shift -= 3) digits += static_cast<char>('0' + ((mode >> shift) & 7));
  return digits;
}

std::string ownersText(const PluginTrust& trust) {
  return trust.user == 0 ? "0 (root)" : "0 (root) or " + std::to_string(trust.user) + " (the daemon's user)";
}

void checkOwner(const struct stat& st, const std::string& what, const PluginTrust& trust) {
  if (st.st_uid != 0 && st.st_uid != trust.user)
    refuse(what + "belongs to user " + std::to_string(st.st_uid) + ", expected " + ownersText(trust));
}

bool othersCanWrite(const struct stat& st, const PluginTrust& trust) {
  return (st.st_mode & S_IWOTH) != 0 ||
         ((st.st_mode & S_IWGRP) != 0 && !isPrivateGroup(st.st_gid, trust.user));
}

bool isWithin(const std::filesystem::path& path, const std::filesystem::path& directory) {
  return std::mismatch(directory.begin(), directory.end(), path.begin(), path.end()).first == directory.end();
}

// Whether the path was installed with the program, and everybody who can change it can also change the program.
bool isAsSafeAsTheProgram(const std::filesystem::path& path, const struct stat& st,
                          const PluginTrust& trust) {
  const auto libraries = trust.program.parent_path().parent_path() / "lib";
  if (path != libraries && !isWithin(path, libraries / "clusterkit")) return false;
  bool owner = st.st_uid == 0 || st.st_uid == trust.user;
  bool group = (st.st_mode & S_IWGRP) == 0;
  for (auto at = trust.program; at.has_relative_path(); at = at.parent_path()) {
    struct stat own {};
    if (::stat(at.c_str(), &own) != 0) continue;  // An upgrade may have replaced the running program.
    owner = owner || own.st_uid == st.st_uid;
    if ((own.st_mode & S_ISVTX) != 0) continue;
    if ((own.st_mode & S_IWOTH) != 0) return true;
    group = group || ((own.st_mode & S_IWGRP) != 0 && own.st_gid == st.st_gid);
  }
  return owner && group && (st.st_mode & S_IWOTH) == 0;
}

std::string shellWord(const std::filesystem::path& path) {
  return "'" + Poco::replace(oneLine(path.string()), "'", R"('\'')") + "'";
}

// The command includes the directories above `path` that would be refused next.
std::string chmodCommand(const std::filesystem::path& path, const PluginTrust& trust) {
  std::string command = "chmod go-w " + shellWord(path);
  for (auto at = path.parent_path(); at.has_relative_path() && !isWithin(trust.program, at);
       at = at.parent_path()) {
    struct stat st {};
    if (::lstat(at.c_str(), &st) == 0 && (st.st_mode & S_ISVTX) == 0 && othersCanWrite(st, trust) &&
        !isAsSafeAsTheProgram(at, st, trust))
      command += " " + shellWord(at);
  }
  return command;
}

// A sticky directory, such as /tmp, has to stay writable for other users.
[[noreturn]] void refuseMode(const std::filesystem::path& path, const struct stat& st,
                             const std::string& what, const PluginTrust& trust) {
  refuse(what + "can be written by group or others: its mode is " + modeText(st.st_mode) +
         ((st.st_mode & S_ISVTX) != 0 ? "; move the plugin to a directory of its own"
                                      : "; run " + chmodCommand(path, trust)));
}

void checkFile(const std::filesystem::path& file, const struct stat& st, const PluginTrust& trust) {
  if (!S_ISREG(st.st_mode)) refuse("is not a regular file");
  if (isAsSafeAsTheProgram(file, st, trust)) return;
  checkOwner(st, "", trust);
  if (othersCanWrite(st, trust)) refuseMode(file, st, "", trust);
}

std::vector<std::uint8_t> readAll(int fd, std::size_t size) {
  std::vector<std::uint8_t> bytes(size);
  std::size_t done = 0;
  while (done < size) {
    const ssize_t n = ::read(fd, bytes.data() + done, size - done);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) refuse("cannot be read: " + errnoText(errno));
    if (n == 0) refuse("became shorter while it was read");
    done += static_cast<std::size_t>(n);
  }
  return bytes;
}

}  // namespace

PluginTrust PluginTrust::ofThisProcess(std::vector<std::string> allow) {
  std::error_code unknown;  // Without /proc, every directory is checked.
  return PluginTrust{::geteuid(), std::move(allow), std::filesystem::read_symlink("/proc/self/exe", unknown)};
}

void checkFolderTrust(const std::filesystem::path& folder, const PluginTrust& trust) {
  std::filesystem::path at = folder;
  for (bool above = false;; above = true) {
    if (above && isWithin(trust.program, at)) return;
    const std::string what = "directory " + oneLine(at.string()) + " ";
    struct stat st {};
    if (::lstat(at.c_str(), &st) != 0) refuse(what + "cannot be examined: " + errnoText(errno));
    if (!S_ISDIR(st.st_mode)) refuse(what + "is not a directory");
    if (!isAsSafeAsTheProgram(at, st, trust)) {
      checkOwner(st, what, trust);
      const bool sticky = (st.st_mode & S_ISVTX) != 0;
      if (!(sticky && above) && othersCanWrite(st, trust)) refuseMode(at, st, what, trust);
    }
    if (at == at.parent_path()) return;
    at = at.parent_path();
  }
}

void checkFileTrust(const std::filesystem::path& file, const PluginTrust& trust) {
  struct stat st {};
  if (::stat(file.c_str(), &st) != 0) refuse("cannot be examined: " + errnoText(errno));
  checkFile(file, st, trust);
}

std::vector<std::uint8_t> readPluginFile(const std::filesystem::path& file, const PluginTrust& trust) {
  // Not blocking, so that a named pipe is seen as one and does not hang the start.
  const OwnedDescriptor fd(::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (fd.get() < 0) refuse("cannot be opened: " + errnoText(errno));
  struct stat st {};
  if (::fstat(fd.get(), &st) != 0) refuse("cannot be examined: " + errnoText(errno));
  checkFile(file, st, trust);
  if (st.st_size > kLargestFile)
    refuse("has " + std::to_string(st.st_size) + " bytes, at most 536870912 are taken");
  return readAll(fd.get(), static_cast<std::size_t>(st.st_size));
}

std::string sha256Of(std::span<const std::uint8_t> bytes) {
  return hexOfBytes(sha256({reinterpret_cast<const char*>(bytes.data()), bytes.size()}));
}

void checkAllowed(const std::string& sha256, const PluginTrust& trust) {
  if (trust.allow.empty()) return;
  const std::string name = "sha256:" + sha256;
  if (std::find(trust.allow.begin(), trust.allow.end(), name) == trust.allow.end())
    refuse("is " + name + ", which the allow list does not name");
}

}  // namespace clusterkit
