#include "host/loader/private_copy.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <system_error>

#include "base/text.hpp"

namespace clusterkit {
namespace {

namespace fs = std::filesystem;

using Bytes = std::span<const std::uint8_t>;

constexpr const char* kOwnDescriptors = "/proc/self/fd";

bool isMountedNoexec(const fs::path& path) {
  struct statvfs st {};
  return ::statvfs(path.c_str(), &st) == 0 && (st.f_flag & ST_NOEXEC) != 0;
}

bool isTrusted(const fs::path& directory, const PluginTrust& trust) {
  try {
    checkFolderTrust(directory, trust);
    return true;
  } catch (const PluginRefused&) {
    return false;
  }
}

[[noreturn]] void refuseMemory() {
  refuse("cannot be copied into memory: " + std::generic_category().message(errno));
}

int openMemory(const std::string& name) {
  // MFD_NOEXEC_SEAL is newer than the headers. It forbids running the file as a program, but allows mapping
  // its code.
  constexpr unsigned noexecSeal = 8;
  const int fd = ::memfd_create(name.c_str(), MFD_CLOEXEC | MFD_ALLOW_SEALING | noexecSeal);
  return fd < 0 && errno == EINVAL ? ::memfd_create(name.c_str(), MFD_CLOEXEC | MFD_ALLOW_SEALING) : fd;
}

// The descriptor stays open. The dynamic loader identifies the library by this path, and would mistake
// another file with the same descriptor number for it.
fs::path inMemory(const PluginFile& file, Bytes bytes) {
  const int fd = openMemory(file.path.filename().string());
  if (fd < 0) refuseMemory();
  for (Bytes rest = bytes.first(file.notes->loadableSize); !rest.empty();) {
    const ssize_t written = ::write(fd, rest.data(), rest.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) {
      ::close(fd);
      refuseMemory();
    }
    rest = rest.subspan(static_cast<std::size_t>(written));
  }
  ::fcntl(fd, F_ADD_SEALS, F_SEAL_SEAL | F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_WRITE);
  return fs::path(kOwnDescriptors) / std::to_string(fd);
}

void writeFile(const fs::path& path, Bytes bytes) {
  // The file is written under another name and renamed, so a copy with its final name is always complete.
  const fs::path temporary = path.string() + "." + std::to_string(::getpid());
  std::ofstream out(temporary, std::ios::binary | std::ios::trunc);
  out.write(reinterpret_cast<const char*>(bytes.data()), static_cast<std::streamsize>(bytes.size()));
  out.close();
  std::error_code error;
  if (!out) error.assign(errno, std::generic_category());
  if (!error) fs::permissions(temporary, fs::perms::owner_read | fs::perms::owner_exec, error);
  if (!error) fs::rename(temporary, path, error);
  if (error) {
    std::error_code ignored;
    fs::remove(temporary, ignored);
    refuse("cannot be copied to " + oneLine(path.string()) + ": " + error.message());
  }
}

bool holds(const fs::path& path, const std::string& sha256, const PluginTrust& trust) {
  try {
    return sha256Of(readPluginFile(path, trust)) == sha256;
  } catch (const PluginRefused&) {
    // The copy is missing, or differs from what this process writes. The caller writes it again.
    return false;
  }
}

}  // namespace

fs::path privateCopy(const fs::path& directory, const PluginFile& file, Bytes bytes,
                     const PluginTrust& trust) {
  const fs::path above = directory.parent_path();
  if (isMountedNoexec(above) || !isTrusted(above, trust)) return inMemory(file, bytes);
  const fs::path own = directory / file.sha256;
  std::error_code error;
  fs::create_directories(own, error);
  if (!error) fs::permissions(directory, fs::perms::owner_all, error);
  if (!error) fs::permissions(own, fs::perms::owner_all, error);
  if (error) refuse("cannot be copied: directory " + oneLine(own.string()) + ": " + error.message());
  checkFolderTrust(own, trust);
  const fs::path copy = own / file.path.filename();
  if (!holds(copy, file.sha256, trust)) writeFile(copy, bytes);
  return copy;
}

fs::path installedFile(const PluginFile& file, Bytes bytes) {
  return isMountedNoexec(file.path) ? inMemory(file, bytes) : file.path;
}

OwnedDescriptor openCopy(const fs::path& copy) {
  if (copy.parent_path() == kOwnDescriptors) return OwnedDescriptor(std::stoi(copy.filename()));
  OwnedDescriptor opened(::open(copy.c_str(), O_RDONLY | O_CLOEXEC));
  if (!opened.open()) refuse("cannot be opened: " + std::generic_category().message(errno));
  return opened;
}

}  // namespace clusterkit
