#include "security/key_file.hpp"

#include <sys/stat.h>
#include <zmq.h>

#include <array>
#include <cerrno>
#include <clusterkit/plugin.hpp>
#include <filesystem>
#include <system_error>

#include "os/replace_file.hpp"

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

void make(const std::string& path) {
  using Step = ReplaceError::Step;
  try {
    replaceFile(path, newSecretKey() + "\n");
  } catch (const ReplaceError& failed) {
    const int error = failed.code().value();
    if (failed.step() == Step::Create) fail(failed.path(), "made", error);
    if (failed.step() == Step::Write) fail(failed.path(), "written", error);
    if (failed.step() == Step::Sync) fail(failed.path(), "synced", error);
    // Not every file system can sync the names in a directory; then there is nothing to gain.
    if (error != EINVAL) fail(std::filesystem::absolute(path).parent_path(), "synced", error);
  } catch (const std::filesystem::filesystem_error& failed) {
    fail(path, "made", failed.code().value());
  }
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
