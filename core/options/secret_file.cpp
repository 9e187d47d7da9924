#include "options/secret_file.hpp"

#include <fstream>
#include <stdexcept>

#include "base/text_encoding.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kLargestSecretFile = 64 * 1024;

}  // namespace

std::string readSecretFile(const std::filesystem::path& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) throw std::invalid_argument("is not a regular file");
  std::ifstream file(path, std::ios::binary);
  std::string secret(kLargestSecretFile + 1, '\0');
  file.read(secret.data(), static_cast<std::streamsize>(secret.size()));
  if (!file && !file.eof()) throw std::invalid_argument("cannot be read");
  secret.resize(static_cast<std::size_t>(file.gcount()));
  if (secret.size() > kLargestSecretFile) throw std::invalid_argument("has more than 64KiB");
  // A key of random bytes may begin as UTF-16 does, but holds no zero byte.
  secret = hasUtf16Mark(secret) && secret.contains('\0') ? decodeText(secret) : withoutUtf8Mark(secret);
  while (!secret.empty() && (secret.back() == '\n' || secret.back() == '\r')) secret.pop_back();
  if (secret.empty()) throw std::invalid_argument("is empty");
  if (secret.find('\0') != std::string::npos) throw std::invalid_argument("holds a zero byte");
  return secret;
}

}  // namespace clusterkit
