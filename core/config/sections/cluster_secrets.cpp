#include "config/sections/cluster_secrets.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <stdexcept>

#include "base/text.hpp"
#include "options/secret_file.hpp"

namespace fs = std::filesystem;

namespace clusterkit {
namespace {

constexpr std::size_t kMinSecret = 32;

void check(std::string_view secret, std::size_t line) {
  const std::string at = "line " + std::to_string(line) + " ";
  if (secret.size() < kMinSecret)
    throw std::invalid_argument(
        at + "has " + std::to_string(secret.size()) +
        " characters; allowed: secrets of at least 32, as 'clusterkit new secret' writes them");
  if (secret.find_first_not_of(secret.front()) == std::string_view::npos)
    throw std::invalid_argument(
        at + "repeats one character; allowed: secrets as 'clusterkit new secret' writes them");
}

}  // namespace

std::vector<std::string> parseClusterSecrets(std::string_view text) {
  std::vector<std::string> secrets;
  std::size_t number = 0;
  for (const std::string& line : splitTrimmed(text, '\n')) {
    ++number;
    if (line.empty() || line.starts_with('#')) continue;
    check(line, number);
    secrets.push_back(line);
  }
  if (secrets.empty())
    throw std::invalid_argument("holds no secret; 'clusterkit new secret' writes a file with one");
  if (secrets.size() > kMaxSecrets)
    throw std::invalid_argument("holds " + std::to_string(secrets.size()) +
                                " secrets; allowed: at most 4, the newest in the first line");
  return secrets;
}

std::vector<std::string> readClusterSecrets(const fs::path& file) {
  std::error_code error;
  const fs::file_status status = fs::status(file, error);
  if (!fs::exists(status)) throw std::invalid_argument("cannot be opened: " + error.message());
  if ((status.permissions() & fs::perms::others_all) != fs::perms::none)
    throw std::invalid_argument("is open to every user of this machine; run: chmod o= " + file.string());
  if (::faccessat(AT_FDCWD, file.c_str(), R_OK, AT_EACCESS) != 0)
    throw std::invalid_argument("cannot be read by this user; run: chgrp " + std::to_string(::getegid()) +
                                " " + file.string() + " && chmod 0640 " + file.string());
  return parseClusterSecrets(readSecretFile(file));
}

}  // namespace clusterkit
