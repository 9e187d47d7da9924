#include "node/frontends/operator_token.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "api/common/access_gate.hpp"
#include "cluster/codec/token_text.hpp"
#include "os/owned_descriptor.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

void orThrow(bool done) {
  if (!done) throw std::system_error(errno, std::generic_category());
}

}  // namespace

OperatorToken writeOperatorToken(const std::filesystem::path& folder, const NodeId& node) {
  const std::filesystem::path file = folder / kOperatorTokenFile, unfinished = file.string() + ".new";
  const std::string name = std::string(http::kOperatorToken) + node;
  const std::string text = tokenText(name, randomBytes(kSecretBytes));
  const std::string line = text + "\n";
  orThrow(::unlink(unfinished.c_str()) == 0 || errno == ENOENT);  // of a start that was killed
  {
    const OwnedDescriptor out(::open(unfinished.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    orThrow(out.get() >= 0);
    const ssize_t written = ::write(out.get(), line.data(), line.size());
    if (written >= 0 && written < static_cast<ssize_t>(line.size())) errno = ENOSPC;
    orThrow(written == static_cast<ssize_t>(line.size()));
  }
  orThrow(::rename(unfinished.c_str(), file.c_str()) == 0);
  return {name, secretHash(parseToken(text)->secret)};
}

}  // namespace clusterkit
