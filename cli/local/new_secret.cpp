#include "cli/local/new_secret.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <stdexcept>
#include <system_error>

#include "base/text.hpp"
#include "cli/common/commands.hpp"
#include "cli/output/descriptor_stream.hpp"
#include "config/sections/cluster_secrets.hpp"
#include "options/secret_file.hpp"
#include "os/durable_files.hpp"
#include "os/owned_descriptor.hpp"
#include "os/random.hpp"
#include "os/replace_file.hpp"

namespace fs = std::filesystem;

namespace clusterkit::cli {
namespace {

constexpr std::size_t kSecretBytes = 32;

std::string randomSecret() { return hexOfBytes(randomBytes(kSecretBytes)) + "\n"; }

UsageError refusal(const fs::path& file, const std::string& what) {
  return UsageError("new secret '" + file.string() + "': " + what);
}

void orThrow(int result, const fs::path& file) {
  if (result < 0) throw fs::filesystem_error("new secret", file, {errno, std::generic_category()});
}

// Creates the file and syncs it. Throws with EEXIST if the name exists.
void writeNew(const fs::path& file, const std::string& text) {
  const OwnedDescriptor descriptor(::open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  orThrow(descriptor.get(), file);
  DescriptorStream(descriptor.get(), file) << text << std::flush;
  sync(file);
}

// The file keeps its owner and its mode.
void rewriteSecrets(const fs::path& file, const std::string& text) {
  struct stat before {};
  orThrow(::stat(file.c_str(), &before), file);
  try {
    replaceFile(file, text,
                {.exactMode = before.st_mode & 0777, .owner = FileOwner{before.st_uid, before.st_gid}});
  } catch (const ReplaceError& error) {
    if (error.isSync()) throw;
    if (error.step() == ReplaceError::Step::Write) throw StreamError(error.code(), error.path());
    throw fs::filesystem_error("new secret", error.path(), error.code());
  }
}

}  // namespace

void writeSecret(const fs::path& file) {
  if (fs::exists(fs::symlink_status(file)))
    throw refusal(file, "it exists already; --add puts a new secret above those in it");
  writeNew(file, randomSecret());
  sync(fs::absolute(file).parent_path());
}

void addSecret(const fs::path& file) {
  std::string text;
  try {
    if (readClusterSecrets(file).size() == kMaxSecrets)
      throw std::invalid_argument(
          "has 4 secrets already; remove those that no node uses any more, from its end");
    text = readSecretFile(file);
  } catch (const std::invalid_argument& error) {
    throw refusal(file, error.what());
  }
  rewriteSecrets(fs::canonical(file), randomSecret() + text + "\n");
}

void newSecret(const Session& session, const Arguments& arguments) {
  (arguments.value("--add") ? addSecret : writeSecret)(arguments.word(0));
  session.out.line(arguments.word(0) +
                   ": give the same file to every node, and name it in cluster.secret_file");
}

}  // namespace clusterkit::cli
