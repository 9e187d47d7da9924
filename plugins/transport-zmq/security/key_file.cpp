#include "security/key_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zmq.h>

#include <array>
#include <cerrno>
#include <clusterkit/plugin.hpp>
#include <filesystem>
#include <system_error>

#include "os/durable_files.hpp"

namespace clusterkit::zmq {
namespace {

[[noreturn]] void fail(const std::string& path, const char* what, int error) {
  throw Error(CK_IO, path + " cannot be " + what + ": " + std::generic_category().message(error), error);
}

std::string newSecretKey() {
  std::array<char, keyText + 1> publicKey{}, secretKey{};
  if (zmq_curve_keypair(publicKey.data(), secretKey.data()) != 0)
    throw Error(CK_UNSUPPORTED, "this libzmq was built without CURVE", zmq_errno());
  return {secretKey.data(), keyText};
}

void writeNew(const std::string& path, const std::string& line) {
  const int fd =
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, S_IRUSR | S_IWUSR);
  if (fd < 0) fail(path, "made", errno);
  const bool whole = ::write(fd, line.data(), line.size()) == static_cast<ssize_t>(line.size());
  const int error = whole ? 0 : errno;
  if (::close(fd) != 0 || !whole) fail(path, "written", error != 0 ? error : ENOSPC);
}

void make(const std::string& path) {
  const std::string unfinished = path + ".new";
  ::unlink(unfinished.c_str());  // a start that was cut off has left it
  writeNew(unfinished, newSecretKey() + "\n");
  if (const int error = trySync(unfinished); error != 0) fail(unfinished, "synced", error);
  if (::rename(unfinished.c_str(), path.c_str()) != 0) fail(path, "made", errno);
  const std::filesystem::path folder = std::filesystem::absolute(path).parent_path();
  // Not every file system can sync the names in a folder; then there is nothing to gain.
  if (const int error = trySync(folder); error != 0 && error != EINVAL) fail(folder, "synced", error);
}

}  // namespace

KeyPair keysKeptIn(const std::string& path) {
  struct stat file {};
  if (::stat(path.c_str(), &file) != 0) {
    if (errno != ENOENT) fail(path, "read", errno);
    make(path);
  } else if ((file.st_mode & S_IRWXO) != 0) {
    throw Error(CK_DENIED, "others than its owner and group may open " + path +
                               ", which has the secret key of this node; allowed: mode 0640 or less");
  }
  try {
    return makeKeyPair("", readKeyFile(path));
  } catch (const Error& damaged) {
    throw Error(damaged.status(),
                std::string(damaged.what()) + "; without this file the node makes itself another key",
                damaged.osErrno());
  }
}

}  // namespace clusterkit::zmq
